import { describe, expect, test } from "vitest";
import { note } from "../../../../../models/controllers/daemonset/notes.ts";
import { daemonSet, replicaSet, statefulSet } from "../../../../../models/controllers/testing/objects.ts";
import { emptyOrderedMap, mapSet } from "../../../../../models/kernel/index.ts";
import { NO_EXPECTATIONS, setExpectations } from "../../../../../models/machinery/client/expectations.ts";
import {
  createRequest,
  deleteRequest,
  patchRequest,
  updateRequest,
} from "../../../../../models/machinery/client/requests.ts";
import { CacheView } from "../../../../../models/machinery/client/view.ts";
import { keyOf, withMeta } from "../../../../../models/machinery/meta.ts";
import { resourceOfKind } from "../../../../../models/machinery/resources.ts";
import { failure, objectResponse, statusResponse } from "../../../../../models/machinery/status.ts";
import type { Loose } from "../../../../../properties/cluster/testing.ts";
import { keptDifferenceOf } from "./kept-differences.ts";

const caches =
  (...all: Loose[]) =>
  (resource: string) => {
    const own = all.filter(({ apiVersion, kind }) => resourceOfKind(apiVersion, kind).name === resource);
    const objects = own.reduce((map, one) => mapSet(map, keyOf(one), one), emptyOrderedMap());
    return new CacheView({ objects } as Loose, true, "1");
  };

const objectOf = (kind: string, name: string, metadata = {}): Loose => ({
  apiVersion: "v1",
  kind,
  metadata: { name, namespace: "default", resourceVersion: "1", ...metadata },
});

const SET = statefulSet("db", { replicas: 1, volumeClaimTemplates: [{ metadata: { name: "data" }, spec: {} }] });
const CLAIM = objectOf("PersistentVolumeClaim", "data-db-0");
const LATER = withMeta(CLAIM, { resourceVersion: "2" });
const GOING = withMeta(CLAIM, { deletionTimestamp: "2026-01-01T00:00:00Z" });
const RUNNING: Loose = {
  ...objectOf("Pod", "db-0", { labels: { app: "db" } }),
  spec: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-db-0" } }] },
  status: { phase: "Running" },
};
const DELETE = deleteRequest("pods", "default", "db-1");

/** Returns the name of the difference that explains a sync in which only the model deletes a pod, unless `parts` differ. */
function nameOf(owner: Loose, parts: Loose): string | undefined {
  const usual = { before: caches(), after: caches(), calls: [], notes: new Map(), real: [], model: [DELETE] };
  return keptDifferenceOf({ controller: owner.kind.toLowerCase(), owner, ...usual, ...parts })?.name;
}

test("the write of a claim is explained only if the cache has changed before it", () => {
  const changed = { before: caches(CLAIM), after: caches(LATER) };
  expect(nameOf(SET, { ...changed, real: [updateRequest(LATER)] })).toMatch("reads its claims only once");
  expect(nameOf(SET, { ...changed, model: [updateRequest(CLAIM)] })).toMatch("reads its claims only once");
  expect(nameOf(SET, { ...changed, real: [updateRequest(CLAIM)] })).toBeUndefined();
  expect(nameOf(SET, { ...changed, real: [updateRequest(CLAIM)], model: [updateRequest(CLAIM)] })).toBeUndefined();
});

test("a repeated update explains a sync only if it fails", () => {
  const call = (response: Loose) => ({ request: updateRequest(CLAIM), response, isTaken: true });
  const done = call(objectResponse(LATER));
  expect(nameOf(SET, { calls: [done, call(null)] })).toMatch("no repeated or empty updates");
  expect(nameOf(SET, { calls: [done, done] })).toBeUndefined();
  expect(nameOf(SET, { calls: [call(null)] })).toBeUndefined();
});

test("a claim that is being deleted explains a sync only if its pod has not started", () => {
  expect(nameOf(SET, { before: caches(GOING) })).toMatch("past a claim that is being deleted");
  expect(nameOf(SET, { before: caches(GOING, RUNNING) })).toBeUndefined();
  expect(nameOf(SET, { before: caches(GOING), real: [DELETE] })).toBeUndefined();
  expect(nameOf(SET, { before: caches(GOING), real: [DELETE], isUnanswered: true })).toMatch(
    "past a claim that is being deleted",
  );
  const ownerReferences = [
    { apiVersion: "apps/v1", kind: "StatefulSet", name: "other", uid: "other", controller: true },
  ];
  expect(nameOf(SET, { before: caches(GOING, withMeta(RUNNING, { ownerReferences })) })).toMatch("past a claim");
});

test("a pod's name explains a sync only if the set takes it for a replica with another name", () => {
  const withPod = (name: string, app = "db") =>
    nameOf(SET, { before: caches(withMeta(RUNNING, { name, labels: { app } })) });
  expect(withPod("db-01")).toMatch("leading zero");
  expect(withPod("db-01", "other")).toBeUndefined();
  for (const name of ["db-0", "db-10", "other-01"]) expect(withPod(name)).toBeUndefined();
});

describe("a pod without the volumes of its claims", () => {
  const bare = { ...RUNNING, spec: {} };
  const [update, create, status] = [updateRequest(RUNNING), createRequest(CLAIM), updateRequest(SET, "status")];
  const failingAt = (request: Loose, parts: Loose) => {
    const calls = [{ request, response: null, isTaken: true }];
    return nameOf(SET, { before: caches(bare, CLAIM), after: caches(bare, CLAIM), calls, ...parts });
  };

  test("explains a sync that fails at the pod or its claim", () => {
    expect(failingAt(update, { real: [create, update] })).toMatch("does not repair the volumes");
    expect(failingAt(create, { real: [status], isUnanswered: true })).toMatch("does not repair the volumes");
    expect(nameOf(SET, { before: caches(bare, GOING) })).toMatch("does not repair the volumes");
  });

  test("explains no other failure, and no other write", () => {
    expect(failingAt(status, {})).toBeUndefined();
    expect(failingAt(update, { real: [update, status] })).toBeUndefined();
    expect(failingAt(update, { real: [update, DELETE], isUnanswered: true })).toBeUndefined();
  });

  test("must be one of the set's replicas", () => {
    const surplus = withMeta(bare, { name: "db-1" });
    expect(failingAt(updateRequest(surplus), { before: caches(surplus) })).toBeUndefined();
    expect(failingAt(update, { before: caches(RUNNING) })).toBeUndefined();
  });
});

test("an adoption explains the sync of a DaemonSet, unless only one of the two makes an adoption that was due", () => {
  const set = daemonSet("agent");
  const before = caches(objectOf("Pod", "orphan", { labels: { app: "agent" } }));
  const real = [patchRequest("pods", "default", "orphan", { metadata: { ownerReferences: [] } })];
  expect(nameOf(set, { before })).toMatch("adopts and releases pods only once");
  expect(nameOf(set, { real })).toMatch("adopts and releases pods only once");
  expect(nameOf(set, { before, real })).toBeUndefined();
  expect(nameOf(set, {})).toBeUndefined();
});

test("the expectations of a DaemonSet explain a sync only if they lack nothing but deletions", () => {
  const expecting = (creations: number) => {
    const expectations = setExpectations(NO_EXPECTATIONS, "default/agent", creations, ["default/a"], 0);
    return nameOf(daemonSet("agent"), { notes: new Map([[note.expectationsUnmet, { expectations }]]) });
  };
  expect(expecting(0)).toMatch("waits for each pod that it has deleted");
  expect(expecting(1)).toBeUndefined();
});

test("the hash of a new ReplicaSet explains a sync only if the name is taken", () => {
  const refused = (response: Loose) =>
    nameOf({ kind: "Deployment" }, { calls: [{ request: createRequest(replicaSet("web-1")), response }] });
  expect(refused(statusResponse(failure("AlreadyExists", 409, "taken")))).toMatch("another hash");
  expect(refused(null)).toBeUndefined();
});

test("a Job's start time explains a sync only if the model's write adds nothing else", () => {
  const job = (status: object): Loose => ({ ...objectOf("Job", "work"), apiVersion: "batch/v1", status });
  const writing = (old: object, status: object, real: Loose[] = []) =>
    nameOf(job(old), { model: [updateRequest(job(status), "status")], real });
  const started = { ready: 0, startTime: "2026-01-01T00:00:00Z" };
  expect(writing({ ready: 0 }, started)).toMatch("writes its start time at once");
  expect(writing({ ready: 1 }, started)).toBeUndefined();
  expect(writing({ ready: 0, startTime: "2025-01-01T00:00:00Z" }, started)).toBeUndefined();
  expect(writing({ ready: 0 }, started, [DELETE])).toBeUndefined();
});
