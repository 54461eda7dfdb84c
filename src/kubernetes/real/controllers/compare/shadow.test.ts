import { describe, expect, test, vi } from "vitest";
import { DONE } from "../../../../../models/controllers/controller.ts";
import { emptyOrderedMap, mapSet } from "../../../../../models/kernel/index.ts";
import { NO_WRITES, staleResource } from "../../../../../models/machinery/client/consistency.ts";
import {
  createRequest,
  deleteRequest,
  getRequest,
  patchRequest,
  updateRequest,
} from "../../../../../models/machinery/client/requests.ts";
import { withMeta } from "../../../../../models/machinery/meta.ts";
import { failure, objectResponse, statusResponse } from "../../../../../models/machinery/status.ts";
import type { Loose } from "../../../../../properties/cluster/testing.ts";
import { Shadow } from "./shadow.ts";

const pod = (name: string, labels = {}): Loose => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, namespace: "default", labels },
});
const create = (name: string, labels = {}) => createRequest(pod(name, labels));
const remove = (name: string) => deleteRequest("pods", "default", name);
const OK = { kind: "object", object: pod("any") };
const REFUSED = { kind: "status", status: { status: "Failure", reason: "Forbidden", code: 403 } };

const JOB: Loose = {
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name: "web", namespace: "default", uid: "web" },
  spec: {},
};

/** Returns the shadow of a model of the Job controller, whose caches have only the Job `default/web`. */
function shadowOf(model: Loose, config = {}): Shadow {
  const shadow = new Shadow({ name: "job", informers: [], ...model }, config);
  const informers: Loose[] = [
    { spec: { resource: "pods" }, objects: emptyOrderedMap() },
    { spec: { resource: "jobs" }, objects: mapSet(emptyOrderedMap(), "default/web", JOB) },
  ];
  shadow.see({ now: 0, wall: 0 }, informers, []);
  return shadow;
}

/** Compares a model that makes its requests in turn, and stops at a failure, with a real sync that sends all at once. */
function compare(ofModel: Loose[], ofReal: Loose[], responses: Loose[] = ofReal.map(() => OK)): Loose {
  const call = (task: number) => (task < ofModel.length ? { kind: "call", request: ofModel[task], task } : DONE);
  const answered = (_turn: unknown, _key: string, task: number, response: unknown) =>
    response === OK ? call(task + 1) : DONE;
  const shadow = shadowOf({ sync: () => call(0), answered });
  shadow.began("default/web");
  for (const [i, request] of ofReal.entries()) shadow.requested("default/web", String(i), request);
  for (const [i, response] of responses.entries()) shadow.answered(String(i), response);
  return shadow.ended("default/web");
}

test("a short delay excuses a difference only if the sync itself has asked for it", () => {
  const kindIf = (waits: "sync" | "observe") => {
    const wait = (turn: Loose) => {
      turn.enqueueAfter("default/web", 0);
      return DONE;
    };
    const shadow = shadowOf({ informers: [{ resource: "pods" }], sync: () => DONE, observe: () => {}, [waits]: wait });
    shadow.began("default/web");
    shadow.see({ now: 0, wall: 0 }, [], [{ resource: "pods" } as Loose]);
    shadow.requested("default/web", "0", create("a"));
    shadow.answered("0", OK as Loose);
    return shadow.ended("default/web").kind;
  };
  expect([kindIf("sync"), kindIf("observe")]).toEqual(["skipped", "different"]);
});

test("the order of parallel writes is no difference", () => {
  expect(compare([create("a"), create("b")], [create("b"), create("a")])).toEqual({ kind: "same" });
});

test("a field, a missing write and a further write are differences", () => {
  const [x, y] = ["x", "y"].map((app) => updateRequest(pod("a", { app })));
  expect(compare([x], [y]).text).toBe('in update pods a, metadata.labels.app is "y", and "x" in the model');
  expect(compare([create("a"), remove("b")], [create("a")]).text).toBe("only the model sends delete pods b");
  expect(compare([], [remove("b")]).text).toBe("only the real controller sends delete pods b");
});

test("a sync is skipped after a failure among parallel requests, and after another choice of pods", () => {
  expect(compare([create("a"), create("b")], [create("a"), create("b")], [REFUSED, OK])).toEqual({ kind: "skipped" });
  expect(compare([remove("a")], [remove("b")])).toEqual({ kind: "skipped" });
  expect(compare([remove("a"), remove("b")], [remove("a"), remove("a")])).toEqual({ kind: "skipped" });
  expect(compare([remove("a"), remove("b")], [remove("a")]).kind).toBe("different");
});

test("a sync is skipped if a failure has ended it at the same patch of another object", () => {
  const label = (name: string, app: string) => patchRequest("pods", "default", name, { metadata: { labels: { app } } });
  expect(compare([label("a", "x")], [label("b", "x")], [REFUSED]).kind).toBe("skipped");
  expect(compare([label("a", "x")], [label("b", "y")], [REFUSED]).kind).toBe("different");
  expect(compare([], [label("b", "x")], [REFUSED]).kind).toBe("different");
  expect(compare([label("a", "x")], [label("b", "x")]).kind).toBe("different");
});

test("an object that is gone ends the adoption of revisions, but not that of pods", () => {
  const gone = statusResponse(failure("NotFound", 404, "gone"));
  const kindFor = (resource: string) => {
    const [a, b] = ["a", "b"].map((name) =>
      patchRequest(resource, "default", name, { metadata: { ownerReferences: [] } }),
    );
    return compare([a], [b, a], [OK, gone]).kind;
  };
  expect([kindFor("controllerrevisions"), kindFor("pods")]).toEqual(["skipped", "different"]);
});

test("a pod that is gone ends the relabelling", () => {
  const [a, b] = ["a", "b"].map((name) =>
    patchRequest("pods", "default", name, { metadata: { labels: { app: "x" } } }),
  );
  expect(compare([a, b], [b], [statusResponse(failure("NotFound", 404, "gone"))]).kind).toBe("skipped");
});

test("the model goes on at once after the read of a revision with another hash", () => {
  const read = (name: string) => getRequest("controllerrevisions", "default", name);
  const answered = vi.fn(() => DONE);
  const shadow = shadowOf({ sync: () => ({ kind: "call", request: read("web-a"), task: 0 }), answered });
  shadow.began("default/web");
  shadow.requested("default/web", "1", read("web-b"));
  shadow.answered("1", objectResponse(pod("web-b")));
  expect(answered).toHaveBeenCalledOnce();
});

test("the order of a pod's volumes is no difference", () => {
  const mounting = (...names: string[]) =>
    createRequest({ ...pod("a"), spec: { volumes: names.map((name) => ({ name })) } } as Loose);
  expect(compare([mounting("data", "logs")], [mounting("logs", "data")])).toEqual({ kind: "same" });
  expect(compare([mounting("data", "logs")], [mounting("logs")]).kind).toBe("different");
});

test("a sync is skipped if the model waits for a time that the real controller's clock may have passed", () => {
  const waiting = (us: number) => {
    const shadow = shadowOf({
      sync(turn: Loose, key: string) {
        turn.enqueueAfter(key, us);
        return DONE;
      },
    });
    shadow.began("default/web");
    shadow.requested("default/web", "1", remove("a"));
    return shadow.ended("default/web").kind;
  };
  expect([waiting(10), waiting(1000)]).toEqual(["skipped", "different"]);
});

describe("the model waits for its caches to show a real write", () => {
  const waiting = () => shadowOf({ initial: { writes: NO_WRITES }, sync: () => DONE });
  const stale = (shadow: Shadow) => staleResource((shadow.state as Loose).writes, "default/web", () => 1);
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name: "web", uid: "web", controller: true }];
  const written = (resourceVersion: string) => withMeta(pod("a"), { resourceVersion, ownerReferences });

  test("from another queue", () => {
    const shadow = waiting();
    shadow.requested("orphan:default/a", "1", patchRequest("pods", "default", "a", {}));
    shadow.answered("1", objectResponse(written("2")));
    expect(stale(shadow)).toBe("pods");
  });

  test("that it has not sent itself", () => {
    const shadow = waiting();
    shadow.began("default/web");
    shadow.requested("default/web", "1", updateRequest(written("2")));
    shadow.answered("1", objectResponse(written("2")));
    expect(shadow.ended("default/web")).toEqual({ kind: "same" });
    expect(stale(shadow)).toBe("pods");
  });
});

test("a kept difference is named, and other differences of that controller are not", () => {
  const full = { ...JOB, status: { uncountedTerminatedPods: { failed: ["a", "b"] } } };
  const ended = (maxUncountedPods: number) => {
    const shadow = shadowOf({ sync: () => DONE }, { maxUncountedPods });
    shadow.began("default/web");
    shadow.requested("default/web", "1", updateRequest(full, "status"));
    return shadow.ended("default/web");
  };
  expect(ended(2)).toMatchObject({ kind: "kept", difference: { name: expect.stringMatching(/^a Job counts many/) } });
  expect(ended(3).kind).toBe("different");
});
