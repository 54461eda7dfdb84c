import { expect, test } from "vitest";
import { createRequest, patchRequest } from "../../models/machinery/client/requests.ts";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { dryRunsFollowTheRules } from "./dry-runs-follow-the-rules.ts";
import { merged } from "./kinds/evaluate.ts";
import { withDefaults } from "./recorded/edits.ts";
import { defaultsOf, recordedKindOf } from "./recorded/table.ts";

const refusal = (...causes: readonly (readonly [field: string, reason: string])[]) => ({
  kind: "status",
  status: { code: 422, message: "no", details: { causes: causes.map(([field, reason]) => ({ field, reason })) } },
});
const example = (kind: string, more: Loose = {}) => ({
  apiVersion: "v1",
  kind,
  metadata: { name: "sample", namespace: "checked" },
  ...more,
});
const secret = (more: Loose = {}) => example("Secret", more);

/** The violation if a dry run is answered with this object or refusal. */
function violationOf(request: Loose, answer: Loose, run = new ClusterHarness(dryRunsFollowTheRules)): string | null {
  const id = run.call("kubectl", { ...request, dryRun: true });
  return (answer.kind === "status" ? run.answer(id, answer) : run.done(id, answer)).violated;
}

test("a valid example must be accepted with the defaults that kube-apiserver gives it, and with nothing else", () => {
  const request = createRequest(secret());
  expect(violationOf(request, secret({ type: "Opaque" }))).toBeNull();
  expect(violationOf(request, secret())).toBe(
    'api-1 answers a dry run of a create of secrets checked/sample with an object in which /type is nothing, where kube-apiserver has "Opaque"',
  );
  expect(violationOf(request, secret({ type: "Opaque", immutable: true }))).toMatch("/immutable is true");
  expect(violationOf(request, secret({ type: "Opaque", data: {} }))).toBeNull();
  expect(violationOf(request, refusal())).toMatch("although kube-apiserver accepts it");
});

test("an invalid example must be refused for the recorded fields and reasons", () => {
  const invalid = secret({ metadata: { namespace: "checked", name: "A" } });
  const request = createRequest(invalid);
  const name = ["metadata.name", "FieldValueInvalid"] as const;
  expect(violationOf(request, refusal(name))).toBeNull();
  expect(violationOf(request, invalid)).toMatch(
    "with success, although kube-apiserver refuses it for [metadata.name Invalid]",
  );
  expect(violationOf(request, refusal(["name", "FieldValueInvalid"]))).toMatch("with a refusal for [name Invalid]");
  expect(violationOf(request, refusal(["metadata.name", "FieldValueRequired"]))).toMatch("[metadata.name Required]");
  expect(violationOf(request, refusal(name, ["type", "FieldValueInvalid"]))).toMatch("type Invalid");
});

test("a field that the model adds only over HTTP may be missing, unless the request states it", () => {
  const node = (spec: Loose) => ({ ...example("Node", { spec }), metadata: { name: "sample" } });
  const stated = { podCIDR: "192.0.2.0/24" };
  const taints = [{ key: "node.kubernetes.io/not-ready", effect: "NoSchedule" }];
  expect(violationOf(createRequest(node(stated)), node({ ...stated, taints }))).toBeNull();
  expect(violationOf(createRequest(node(stated)), node({ taints }))).toMatch("/spec/podCIDR is nothing");
});

test("the recorded answer to a patch counts only for the recorded object", () => {
  const request = patchRequest("secrets", "checked", "sample", { immutable: false });
  const violationFor = (immutable: boolean) => {
    const run = new ClusterHarness(dryRunsFollowTheRules).put(secret({ type: "Opaque", immutable }));
    return violationOf(request, secret({ type: "Opaque", immutable: false }), run);
  };
  expect(violationFor(true)).toMatch("although kube-apiserver refuses it for [immutable Forbidden]");
  expect(violationFor(false)).toBeNull();
});

test("a new object that is no example is judged only if the rules have all fields of its kind", () => {
  const invalid = example("ConfigMap", { data: { "x/y": "" } });
  expect(violationOf(createRequest(invalid), invalid)).toMatch("data has a key that is wrong: it must be a file name");
  expect(violationOf(createRequest(example("ConfigMap", { data: { x: "y" } })), refusal())).toMatch(
    "although it is valid",
  );
  expect(violationOf(createRequest(example("ConfigMap", { other: 1 })), refusal())).toBeNull();
  expect(violationOf(createRequest(secret({ type: "other" })), refusal())).toBeNull();
});

test("the rules do not judge a patch that may rely on a default", () => {
  const job = objectOf("Job", "a", { spec: { completionMode: "NonIndexed", template: { spec: { containers: [] } } } });
  const violationFor = (completionMode: string | null) => {
    const request = patchRequest("jobs", "default", "a", { spec: { completionMode } });
    return violationOf(request, job, new ClusterHarness(dryRunsFollowTheRules).put(job));
  };
  expect(violationFor("Indexed")).toMatch("must not change spec.completionMode");
  expect(violationFor(null)).toBeNull();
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

test("the feature gate of StatefulSets changes only what is expected of maxUnavailable", () => {
  const gated = (gate = "MaxUnavailableStatefulSet") => {
    const run = new ClusterHarness(dryRunsFollowTheRules);
    Object.assign(run.process("api-1").config, { featureGates: [gate] });
    return run;
  };
  const kind = recordedKindOf("statefulsets")!;
  const request = createRequest(kind.sample);
  const usual = withDefaults(kind.sample, defaultsOf(kind));
  const set = merged(usual, { spec: { updateStrategy: { rollingUpdate: { maxUnavailable: 1 } } } });
  expect(violationOf(request, set, gated())).toBeNull();
  expect(violationOf(request, set, gated("Other"))).toMatch("maxUnavailable is 1");
  expect(violationOf(request, usual, gated())).toMatch("maxUnavailable: expected 1, got nothing");
  expect(violationOf(request, merged(set, { spec: { replicas: 7 } }), gated())).toMatch("/spec/replicas is 7");
  expect(violationOf(request, refusal(), gated())).toMatch("although kube-apiserver accepts it");
  const patch = patchRequest("statefulsets", "checked", "sample", { spec: { serviceName: "other" } });
  expect(violationOf(patch, set, gated().put(set))).toMatch("must change nothing in its spec");
});
