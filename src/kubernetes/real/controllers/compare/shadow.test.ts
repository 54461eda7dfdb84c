import { expect, test } from "vitest";
import { DONE } from "../../../../../models/controllers/controller.ts";
import { emptyOrderedMap } from "../../../../../models/kernel/index.ts";
import { createRequest, deleteRequest, updateRequest } from "../../../../../models/machinery/client/requests.ts";
import type { Loose } from "../../../../../properties/cluster/testing.ts";
import { Shadow } from "./shadow.ts";

const pod = (name: string, labels = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, namespace: "default", labels },
});
const create = (name: string, labels = {}) => createRequest(pod(name, labels));
const remove = (name: string) => deleteRequest("pods", "default", name);
const OK = { kind: "object", object: pod("any") };
const REFUSED = { kind: "status", status: { status: "Failure", reason: "Forbidden", code: 403 } };

/** Compares a model that makes its requests in turn, and stops at a failure, with a real sync that sends all at once. */
function compare(ofModel: Loose[], ofReal: Loose[], responses: Loose[] = ofReal.map(() => OK)): Loose {
  const call = (task: number) => (task < ofModel.length ? { kind: "call", request: ofModel[task], task } : DONE);
  const answered = (_turn: unknown, _key: string, task: number, response: unknown) =>
    response === OK ? call(task + 1) : DONE;
  const shadow = new Shadow({ informers: [], sync: () => call(0), answered } as Loose, {});
  shadow.see({ now: 0, wall: 0 }, [{ spec: { resource: "pods" }, objects: emptyOrderedMap() } as Loose], []);
  shadow.began("default/web");
  for (const [i, request] of ofReal.entries()) shadow.requested("default/web", String(i), request);
  for (const [i, response] of responses.entries()) shadow.answered(String(i), response);
  return shadow.ended("default/web");
}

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
});
