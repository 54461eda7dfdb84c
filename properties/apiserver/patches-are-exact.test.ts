import { expect, test } from "vitest";
import { patchRequest } from "../../models/machinery/client/requests.ts";
import { failure, objectResponse, statusResponse } from "../../models/machinery/status.ts";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { patchesAreExact } from "./patches-are-exact.ts";

const having = (...finalizers: readonly string[]) => objectOf("ConfigMap", "a", { metadata: { finalizers } });

/** `after` null: the patch is unprocessable. */
function violation(type: Loose, patch: Loose, after: Loose) {
  const run = new ClusterHarness(patchesAreExact).put(having("a", "b"));
  const id = run.call("kubectl", patchRequest("configmaps", "default", "a", patch, { type }));
  return run.answer(id, after === null ? statusResponse(failure("Invalid", 422, "")) : objectResponse(after)).violated;
}

test("a JSON patch is applied if all its operations can be", () => {
  const move = (to: string) => [{ op: "move", from: "/metadata/finalizers/0", path: `/metadata/finalizers/${to}` }];
  expect(violation("json", move("-"), having("b", "a"))).toBeNull();
  expect(violation("json", move("-"), having("a", "b", "a"))).toMatch(
    'finalizers: expected ["b","a"], got ["a","b","a"]',
  );
  expect(violation("json", move("1"), null)).toMatch(/can be applied/);
  expect(violation("json", move("2"), null)).toBeNull();
  expect(violation("json", move("2"), having("b", "a"))).toMatch(/cannot be applied/);
});

test("a merge patch replaces a list, and a strategic one merges it in order", () => {
  const patch = { metadata: { finalizers: ["b", "c"] } };
  expect(violation("merge", patch, having("b", "c"))).toBeNull();
  expect(violation("strategic", patch, having("a", "b", "c"))).toBeNull();
  expect(violation("strategic", patch, having("b", "c", "a"))).not.toBeNull();
});

test("a strategic patch that repeats the uid of an owner may keep both references", () => {
  const owners = (...uids: string[]) =>
    uids.map((uid, i) => ({ apiVersion: "v1", kind: "Secret", name: `owner-${i}`, uid }));
  const owned = (ownerReferences: Loose) =>
    objectOf("ConfigMap", "a", { metadata: { finalizers: ["a", "b"], ownerReferences } });
  const patch = (ownerReferences: Loose) => ({ metadata: { ownerReferences } });
  expect(violation("strategic", patch(owners("1", "1")), owned(owners("1", "1")))).toBeNull();
  expect(violation("strategic", patch(owners("1", "2")), owned(owners("1")))).toMatch(/ownerReferences/);
});
