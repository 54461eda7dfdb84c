import { describe, expect, test } from "vitest";
import { longTest } from "../../../test/long-cases.ts";
import type { Job, KubeObject, Pod } from "../../machinery/kinds/index.ts";
import { complaints, created, JOB, OBJECTS, POD, spoiled, updateComplaints } from "./testing/objects.ts";

const named = (kind: string): KubeObject => OBJECTS.find((object) => object.kind === kind)!;

describe("pods", () => {
  test("a negative grace period is one second; a template keeps it", () => {
    const graceOf = (object: KubeObject) => created(object) as Pod;
    expect(graceOf(spoiled(POD, "spec.terminationGracePeriodSeconds", -5)).spec.terminationGracePeriodSeconds).toBe(1);
    const set = spoiled(named("ReplicaSet"), "spec.template.spec.terminationGracePeriodSeconds", -5);
    expect(complaints(set)).toEqual([]);
    expect(created(set)).toMatchObject({ spec: { template: { spec: { terminationGracePeriodSeconds: -5 } } } });
  });

  test("the ports of a pod in the network of its host are ports of the host", () => {
    const pod = spoiled(spoiled(POD, "spec.hostNetwork", true), "spec.containers.0.ports", [
      { containerPort: 80, hostPort: 81 },
    ]);
    expect(complaints(pod)).toEqual([
      "spec.containers[0].ports[0].hostPort: Invalid value: 81: must match `containerPort` when `hostNetwork` is true",
    ]);
  });

  test.each([
    [{ restartPolicy: "OnFailure" }, []],
    [
      { restartPolicy: "Sometimes" },
      ['restartPolicy: Unsupported value: "Sometimes": supported values: "Always", "Never", "OnFailure"'],
    ],
    [
      { restartPolicyRules: [{ action: "Restart", exitCodes: { operator: "In", values: [42] } }] },
      ["restartPolicy: Required value: must specify restartPolicy when restart rules are used"],
    ],
    [
      { restartPolicy: "Never", restartPolicyRules: [{ action: "Ignore" }] },
      [
        'restartPolicyRules[0].action: Unsupported value: "Ignore": supported values: "Restart", "RestartAllContainers"',
        "restartPolicyRules[0].exitCodes: Required value: must be specified",
      ],
    ],
  ])("a container has a policy and rules of its own: %j", (more, expected) => {
    const pod = spoiled(POD, "spec.containers.0", { ...POD.spec.containers[0], ...more });
    expect(complaints(pod)).toEqual(expected.map((message) => `spec.containers[0].${message}`));
  });

  test("a pod with scheduling gates can only become stricter about its node", () => {
    const term = (...keys: readonly string[]) => ({
      matchExpressions: keys.map((key) => ({ key, operator: "Exists" })),
    });
    const affinity = (...terms: readonly object[]) => ({
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms } },
    });
    const spec = { ...POD.spec, schedulingGates: [{ name: "a.b/c" }], nodeSelector: { a: "1" } };
    const old = created({ ...POD, spec: { ...spec, affinity: affinity(term("x")) } } as unknown as Pod);
    const told = (path: string, value: unknown) => updateComplaints(spoiled(old, path, value), old);
    expect(told("spec.nodeSelector", { a: "1", b: "2" })).toEqual([]);
    expect(told("spec.nodeSelector", { a: "2" })).toEqual([
      'spec.nodeSelector: Invalid value: {"a":"2"}: only additions to spec.nodeSelector are allowed (no mutations or deletions)',
    ]);
    expect(told("spec.affinity", affinity(term("x", "y")))).toEqual([]);
    expect(told("spec.affinity", affinity(term("y")))[0]).toMatch(
      /nodeSelectorTerms\[0\]: Invalid value: .*: only additions are allowed \(no mutations or deletions\)$/,
    );
    expect(told("spec.affinity", affinity(term("x"), term("y")))[0]).toMatch(
      /nodeSelectorTerms: Invalid value: .*: no additions\/deletions to non-empty NodeSelectorTerms list are allowed$/,
    );
  });
});

describe("sizes", () => {
  const MEBIBYTE = 1024 * 1024;
  const secret = (bytes: number) => spoiled(named("Secret"), "stringData", { a: "x".repeat(bytes) });
  const map = (text: string) => spoiled(named("ConfigMap"), "data", { a: text });

  longTest("a Secret can hold a mebibyte, not counting the overhead of base64", () => {
    expect(complaints(secret(MEBIBYTE))).toEqual([]);
    expect(complaints(secret(MEBIBYTE + 1))).toEqual(["data: Too long: may not be more than 1048576 bytes"]);
  });

  test("a ConfigMap counts bytes, not characters", () => {
    expect(complaints(map("x".repeat(MEBIBYTE)))).toEqual([]);
    expect(complaints(map("é".repeat(MEBIBYTE / 2 + 1)))).toEqual(["[]: Too long: may not be more than 1048576 bytes"]);
  });
});

test.each([
  [0, true],
  [86_400, false],
  [86_401, true],
])("a Service may keep clients for up to a day: %i s", (timeoutSeconds, isRefused) => {
  const spec = { sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds } } };
  const service = named("Service") as KubeObject & { readonly spec: object };
  expect(complaints({ ...service, spec: { ...service.spec, ...spec } } as KubeObject)).toEqual(
    isRefused
      ? [
          `spec.sessionAffinityConfig.clientIP.timeoutSeconds: Invalid value: ${timeoutSeconds}: must be greater than 0 and less than 86400`,
        ]
      : [],
  );
});

describe("jobs", () => {
  const job = (more: object) => ({ ...JOB, spec: { ...JOB.spec, ...more } }) as Job;
  const indexed = { completionMode: "Indexed", completions: 3 };

  test("a limit for each index replaces the limit for the whole job", () => {
    expect(created(JOB).spec.backoffLimit).toBe(6);
    expect(created(job({ ...indexed, backoffLimitPerIndex: 1 })).spec.backoffLimit).toBe(2_147_483_647);
  });

  test.each([
    [{ ...indexed, backoffLimitPerIndex: 1, maxFailedIndexes: 2 }, []],
    [{ backoffLimitPerIndex: 1 }, ["spec.backoffLimitPerIndex: Invalid value: 1: requires indexed completion mode"]],
    [
      { ...indexed, maxFailedIndexes: 4 },
      [
        "spec.backoffLimitPerIndex: Required value: when maxFailedIndexes is specified",
        "spec.maxFailedIndexes: Invalid value: 4: must be less than or equal to completions",
      ],
    ],
    [
      { podFailurePolicy: { rules: [{ action: "FailIndex", onExitCodes: { operator: "In", values: [0] } }] } },
      [
        'spec.podFailurePolicy.rules[0].action: Invalid value: "FailIndex": requires the backoffLimitPerIndex to be set',
        "spec.podFailurePolicy.rules[0].onExitCodes.values[0]: Invalid value: 0: must not be 0 for the In operator",
      ],
    ],
    [
      { podFailurePolicy: { rules: [{ onPodConditions: [] }] } },
      [
        'spec.podFailurePolicy.rules[0].action: Required value: valid values: ["Count" "FailIndex" "FailJob" "Ignore"]',
        "spec.podFailurePolicy.rules[0]: Invalid value: specifying one of OnExitCodes and OnPodConditions is required",
      ],
    ],
    [
      { ...indexed, successPolicy: { rules: [{ succeededIndexes: "0,2", succeededCount: 2 }, { succeededCount: 1 }] } },
      [],
    ],
    [
      { ...indexed, successPolicy: { rules: [{ succeededIndexes: "1,0" }, { succeededIndexes: "0-3" }, {}] } },
      [
        'spec.successPolicy.rules[0].succeededIndexes: Invalid value: "1,0": error parsing succeededIndexes: non-increasing order, previous: 1, current: 0',
        'spec.successPolicy.rules[1].succeededIndexes: Invalid value: "0-3": error parsing succeededIndexes: too large index: "3"',
        "spec.successPolicy.rules[2]: Required value: at least one of succeededCount or succeededIndexes must be specified",
      ],
    ],
  ])("what it says of failures and successes: %j", (more, expected) => {
    expect(complaints(job(more))).toEqual(expected);
  });

  test("the pods of an Indexed job have valid hostnames", () => {
    const long = { ...job(indexed), metadata: { ...JOB.metadata, name: "j".repeat(62) } };
    expect(complaints(long)).toContainEqual(
      `metadata.name: Invalid value: "${"j".repeat(62)}": will not able to create pod with invalid DNS label: ${"j".repeat(62)}-2`,
    );
  });

  test("of a suspended job, only the node selection and the resources of the pods can change", () => {
    const old = { ...created(job({ suspend: true })), status: {} } as Job;
    const told = (path: string, value: unknown, before = old) =>
      updateComplaints(spoiled(before, `spec.template.spec.${path}`, value), before).map((text) => text.split(":")[0]);
    for (const [path, value] of [
      ["nodeSelector", { a: "b" }],
      ["tolerations", [{ operator: "Exists" }]],
      ["containers.0.resources", { requests: { cpu: "1" } }],
    ] as const) {
      expect(told(path, value)).toEqual([]);
      expect(told(path, value, { ...old, status: { active: 1 } })).toEqual(["spec.template"]);
      expect(told(path, value, spoiled(old, "spec.suspend", false))).toEqual(["spec.template"]);
    }
    expect(told("containers.0.image", "x:2")).toEqual(["spec.template.spec"]);
  });
});
