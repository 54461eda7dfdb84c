import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { MISTYPED } from "./admission/expressions.ts";
import { policiesAreTypeChecked } from "./policies-are-type-checked.ts";

const WARNED = {
  observedGeneration: 2,
  typeChecking: { expressionWarnings: [{ fieldRef: "spec.validations[0].expression" }] },
};

function policy(status: Loose, version = "v1"): Loose {
  const resourceRules = [{ apiGroups: [""], apiVersions: [version], resources: ["configmaps"] }];
  const spec = { matchConstraints: { resourceRules }, validations: [{ expression: MISTYPED[0] }] };
  const more = { metadata: { generation: 2 }, spec, status };
  return objectOf("ValidatingAdmissionPolicy", "p", more, "admissionregistration.k8s.io/v1");
}

function cluster(): ClusterHarness {
  const run = new ClusterHarness(policiesAreTypeChecked);
  Object.assign(run.process("api-1").config, { disableAdmissionPlugins: [] });
  return run;
}

test("a policy gets the warnings of its latest generation", () => {
  expect(cluster().put(policy(WARNED)).pending).toBeNull();
  expect(cluster().put(policy({ ...WARNED, observedGeneration: 1 })).pending).toMatch(/no status for its generation 2/);
  expect(cluster().put(policy({ observedGeneration: 2 })).pending).toMatch(
    'warnings: expected ["spec.validations[0].expression"], got []',
  );
  expect(cluster().put(policy(WARNED, "*")).pending).toMatch(
    'warnings: expected [], got ["spec.validations[0].expression"]',
  );
});

test("a policy must not keep the warnings of a deleted one with its name", () => {
  expect(cluster().put(policy({})).remove(policy({})).put(policy(WARNED, "*")).pending).toMatch(
    'warnings: expected [], got ["spec.validations[0].expression"]',
  );
});

test("a policy whose warnings are not known is named beside the verdict", () => {
  const known = policy(WARNED);
  const unknown = { ...known, spec: { ...known.spec, validations: [{ expression: "object.isUnknown()" }] } };
  expect(cluster().put(known).remarks).toEqual([]);
  expect(cluster().put(unknown).remarks).toEqual([expect.stringContaining("cannot check the type warnings")]);
});
