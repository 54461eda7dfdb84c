import { expect, test } from "vitest";
import { patchRequest } from "../../models/machinery/client/requests.ts";
import { failure, objectResponse, statusResponse } from "../../models/machinery/status.ts";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { fieldsHaveTheirManagers } from "./fields-have-their-managers.ts";

/** A ConfigMap, with the keys that each manager has applied. */
function managed(data: Loose, owners: Readonly<Record<string, readonly string[]>>) {
  const managedFields = Object.entries(owners).map(([manager, keys]) => ({
    manager,
    operation: "Apply",
    fieldsV1: { "f:data": Object.fromEntries(keys.map((key) => [`f:${key}`, {}])) },
  }));
  return objectOf("ConfigMap", "a", { metadata: { managedFields }, data });
}

const CONFLICT = statusResponse(failure("Conflict", 409, "", { causes: [{ reason: "FieldManagerConflict" }] }));

/** The manager `one` applies these data. `after` null: there is a conflict. */
function violation(data: Loose, after: Loose, force = false) {
  const run = new ClusterHarness(fieldsHaveTheirManagers).put(managed({ x: "1", y: "1" }, { one: ["x"], two: ["y"] }));
  const patch = patchRequest("configmaps", "default", "a", objectOf("ConfigMap", "a", { data }));
  const id = run.call("kubectl", { ...patch, type: "apply", fieldManager: "one", force });
  return run.answer(id, after === null ? CONFLICT : objectResponse(after)).violated;
}

test("an apply removes what only its manager had, and shares what it leaves unchanged", () => {
  expect(violation({ y: "1" }, managed({ y: "1" }, { one: ["y"], two: ["y"] }))).toBeNull();
  expect(violation({ y: "1" }, managed({ x: "1", y: "1" }, { one: ["y"], two: ["y"] }))).toMatch(/f:x/);
  expect(violation({ y: "1" }, managed({ y: "1" }, { one: ["y"] }))).toMatch(/manager Apply two/);
  expect(violation({ y: "1" }, null)).toMatch(/with 1 conflicts/);
});

test("only force changes a field of another manager", () => {
  const taken = managed({ y: "2" }, { one: ["y"] });
  expect(violation({ y: "2" }, null)).toBeNull();
  expect(violation({ y: "2" }, taken)).toMatch(/with 0 conflicts/);
  expect(violation({ y: "2" }, taken, true)).toBeNull();
});

test("an apply is refused as invalid only if what it applies may make the object so", () => {
  const refused = (finalizer: string) => {
    const run = new ClusterHarness(fieldsHaveTheirManagers).put(managed({ x: "1" }, { one: ["x"] }));
    const metadata = { name: "a", namespace: "default", finalizers: [finalizer] };
    const patch = patchRequest("configmaps", "default", "a", { apiVersion: "v1", kind: "ConfigMap", metadata });
    const id = run.call("kubectl", { ...patch, type: "apply", fieldManager: "one" });
    const causes = [{ field: "metadata.finalizers" }];
    return run.answer(id, statusResponse(failure("Invalid", 422, "", { causes }))).violated;
  };
  expect(refused("example.com/a")).toMatch(/with a refusal for metadata.finalizers/);
  expect(refused("example.com/a b")).toBeNull();
});

test("an apply creates a missing object, unless it names a UID", () => {
  const refused = (metadata: Loose) => {
    const run = new ClusterHarness(fieldsHaveTheirManagers);
    const patch = patchRequest("configmaps", "default", "a", { apiVersion: "v1", kind: "ConfigMap", metadata });
    const id = run.call("kubectl", { ...patch, type: "apply", fieldManager: "one" });
    return run.answer(id, statusResponse(failure("Conflict", 409, "", { name: "a", kind: "configmaps" }))).violated;
  };
  expect(refused({ name: "a" })).toMatch(/must create it/);
  expect(refused({ name: "a", uid: "gone" })).toBeNull();
});
