import { expect, test } from "vitest";
import { createRequest, patchRequest } from "../../models/machinery/client/requests.ts";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { dryRunsFollowTheRules } from "./dry-runs-follow-the-rules.ts";

const REFUSED = { kind: "status", status: { code: 422, message: "no" } } as never;
const secret = (more: Loose = {}) => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "a", namespace: "default" },
  ...more,
});

/** The violation if a dry run is answered with this object, or refused. */
function violationOf(request: Loose, answer: Loose, run = new ClusterHarness(dryRunsFollowTheRules)): string | null {
  const id = run.call("kubectl", { ...request, dryRun: true });
  return (answer === REFUSED ? run.answer(id, REFUSED) : run.done(id, answer)).violated;
}

test("an invalid object must be refused, and a valid one accepted with its defaults", () => {
  const invalid = secret({ type: "Opaque", data: { "a/b": "" } });
  expect(violationOf(createRequest(invalid), REFUSED)).toBeNull();
  expect(violationOf(createRequest(invalid), invalid)).toBe(
    "api-1 answers a dry run of a create of secrets default/a with success, although data has a key that is wrong: it must be a file name",
  );
  expect(violationOf(createRequest(secret()), secret({ type: "Opaque" }))).toBeNull();
  expect(violationOf(createRequest(secret()), secret())).toMatch('type is nothing, where "Opaque" is due');
  expect(violationOf(createRequest(secret()), REFUSED)).toMatch("although it is valid");
});

test("the refusal of an example must name the invalid field", () => {
  const request = createRequest(secret({ metadata: { name: "A", namespace: "default" } }));
  const refusedAt = (field: string, sent = request) => {
    const run = new ClusterHarness(dryRunsFollowTheRules);
    const status = { code: 422, message: "no", details: { causes: [{ field }] } };
    return run.answer(run.call("kubectl", { ...sent, dryRun: true }), { kind: "status", status } as never).violated;
  };
  expect(refusedAt("metadata.name")).toBeNull();
  expect(refusedAt("name")).toMatch("with a refusal for the fields [name], although metadata.name must be");
  expect(refusedAt("name", createRequest(secret({ metadata: { name: "B", namespace: "default" } })))).toBeNull();
});

test("partial rules judge only their examples", () => {
  const runtimeClass = (name: string) =>
    createRequest({ apiVersion: "node.k8s.io/v1", kind: "RuntimeClass", metadata: { name }, handler: "a" } as Loose);
  expect(violationOf(runtimeClass("sample"), REFUSED)).toMatch("although it is valid");
  expect(violationOf(runtimeClass("other"), REFUSED)).toBeNull();
});

test("a refusal may be about a field that the rules do not know", () => {
  expect(violationOf(createRequest(secret({ other: 1 })), REFUSED)).toBeNull();
});

test("a patch is judged by some version that it may have met", () => {
  const [frozen, open] = [true, false].map((immutable) => objectOf("ConfigMap", "a", { immutable }));
  const request = patchRequest("configmaps", "default", "a", { data: { a: "b" } });
  const result = { ...open, data: { a: "b" } };
  expect(violationOf(request, result, new ClusterHarness(dryRunsFollowTheRules).put(frozen))).toMatch(
    "once it is immutable",
  );
  const run = new ClusterHarness(dryRunsFollowTheRules).put(open);
  const id = run.call("kubectl", { ...request, dryRun: true });
  expect(run.put(frozen).done(id, result).violated).toBeNull();
});

test("an empty map may be left out of the answer", () => {
  const labelled = (labels: Loose) => createRequest(secret({ metadata: { name: "a", namespace: "default", labels } }));
  expect(violationOf(labelled({}), secret({ type: "Opaque" }))).toBeNull();
  expect(violationOf(labelled({ a: "b" }), secret({ type: "Opaque" }))).toMatch("metadata.labels is nothing");
});
