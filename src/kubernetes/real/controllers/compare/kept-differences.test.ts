import { expect, test } from "vitest";
import { replicaSet, statefulSet } from "../../../../../models/controllers/testing/objects.ts";
import { emptyOrderedMap, mapSet } from "../../../../../models/kernel/index.ts";
import { createRequest, deleteRequest, updateRequest } from "../../../../../models/machinery/client/requests.ts";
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
const POD = objectOf("Pod", "db-0", { labels: { app: "db" } });
const DELETE = deleteRequest("pods", "default", "db-1");

/** Returns the name of the difference that explains a sync in which only the model deletes a pod, unless `parts` differ. */
function nameOf(owner: Loose, parts: Loose): string | undefined {
  const usual = { before: caches(), after: caches(), calls: [], real: [], model: [DELETE] };
  return keptDifferenceOf({ controller: owner.kind.toLowerCase(), owner, ...usual, ...parts })?.name;
}

test("the write of a claim is explained only if the cache has changed during a batch", () => {
  const changed = { before: caches(CLAIM), after: caches(LATER), isParallel: true };
  const real = [updateRequest(CLAIM)];
  expect(nameOf(SET, { ...changed, real })).toMatch("the claims of a batch");
  expect(nameOf(SET, { ...changed, real, isParallel: false })).toBeUndefined();
  expect(nameOf(SET, { ...changed, real, after: caches(CLAIM) })).toBeUndefined();
  expect(nameOf(SET, changed)).toBeUndefined();
});

test("a repeated update explains a sync only if it fails", () => {
  const call = (response: Loose) => ({ request: updateRequest(CLAIM), response, isTaken: true });
  const done = call(objectResponse(LATER));
  expect(nameOf(SET, { calls: [done, call(null)] })).toMatch("repeats no update");
  expect(nameOf(SET, { calls: [done, done] })).toBeUndefined();
  expect(nameOf(SET, { calls: [call(null)] })).toBeUndefined();
});

test("a pod's name explains a sync only if the set has another pod with that ordinal", () => {
  const withPod = (name: string, app = "db") =>
    nameOf(SET, { before: caches(POD, withMeta(POD, { name, labels: { app } })) });
  expect(withPod("db-00")).toMatch("two pods with one ordinal");
  expect(withPod("db-00", "other")).toBeUndefined();
  for (const name of ["db-01", "db-10", "other-0"]) expect(withPod(name)).toBeUndefined();
});

test("the deletion of another revision explains a sync only if both have one number", () => {
  const revision = (name: string, number: number) => ({
    ...objectOf("ControllerRevision", name),
    apiVersion: "apps/v1",
    revision: number,
  });
  const deletes = (name: string) => [deleteRequest("controllerrevisions", "default", name)];
  const before = caches(revision("a", 1), revision("b", 1), revision("c", 2));
  const inPlaceOfA = (real: Loose) => nameOf(objectOf("DaemonSet", "web"), { before, real, model: deletes("a") });
  expect(inPlaceOfA(deletes("b"))).toMatch("two revisions with one number");
  expect(inPlaceOfA(deletes("c"))).toBeUndefined();
  expect(inPlaceOfA([])).toBeUndefined();
  const beforeFailureOfA = (real: Loose) => {
    const calls = [...real, ...deletes("a")].map((request) => ({ request, response: null }));
    return nameOf(objectOf("DaemonSet", "web"), { before, calls, real, model: [] });
  };
  expect(beforeFailureOfA(deletes("b"))).toMatch("two revisions with one number");
  expect(beforeFailureOfA(deletes("c"))).toBeUndefined();
});

test("the hash of a new ReplicaSet explains a sync only if the name is taken", () => {
  const refused = (response: Loose) =>
    nameOf({ kind: "Deployment" }, { calls: [{ request: createRequest(replicaSet("web-1")), response }] });
  expect(refused(statusResponse(failure("AlreadyExists", 409, "taken")))).toMatch("another hash");
  expect(refused(null)).toBeUndefined();
});

test("two failed pods of one index explain a difference only if neither is clearly the last one", () => {
  const spec = {
    completionMode: "Indexed",
    completions: 2,
    backoffLimitPerIndex: 3,
    selector: { matchLabels: { app: "db" } },
  };
  const job = { ...objectOf("Job", "db", { uid: "job" }), spec };
  const failed = (name: string, index: number, failures: number) => {
    const annotations = {
      "batch.kubernetes.io/job-completion-index": `${index}`,
      "batch.kubernetes.io/job-index-failure-count": `${failures}`,
    };
    const creationTimestamp = "2026-01-01T00:00:00Z";
    return { ...withMeta(POD, { name, annotations, creationTimestamp }), spec: {}, status: { phase: "Failed" } };
  };
  const owned = (pod: Loose) =>
    withMeta(pod, {
      finalizers: ["batch.kubernetes.io/job-tracking"],
      ownerReferences: [{ apiVersion: "batch/v1", kind: "Job", name: "db", uid: "job", controller: true }],
    });
  const nameWith = (...others: Loose[]) =>
    nameOf(job, { before: caches(owned(failed("a", 0, 0)), ...others), config: { maxUncountedPods: 500 } });
  const twin = failed("b", 0, 0);
  expect([nameWith(twin), nameWith(owned(twin))]).toEqual(Array(2).fill(expect.stringMatching("pods of one index")));
  expect(nameWith(failed("b", 1, 0))).toBeUndefined();
  expect(nameWith(twin, failed("c", 0, 1)), "a clear last one").toBeUndefined();
  expect(nameWith(twin, { ...failed("c", 0, 0), status: {} }), "a replacement").toBeUndefined();
  expect(nameWith(failed("b", 0, 3), failed("c", 0, 3)), "a failed index").toBeUndefined();
});
