import { expect, test } from "vitest";
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { Machine } from "../../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../../models/machinery/api.ts";
import { runScenario } from "../../../engine/harness/run/run.ts";
import { type ClusterScenario, scenarioWith } from "../../cluster/scenario/scenario.ts";
import { controlPlaneSuite } from "../control-plane/suite.ts";
import { overlay } from "../shared/overlay.ts";
import { manifest } from "../shared/workloads.ts";
import { APISERVER } from "./apiserver.ts";

const containers = [{ name: "main", image: "app:v1" }];
const pod = (name: string, part: object = {}) =>
  overlay(manifest("v1", "Pod", "default", name, { spec: { containers } }), part);
const selector = { matchLabels: { app: "web" } };

const OBJECTS = [
  pod("pending"),
  pod("running", {
    metadata: { labels: selector.matchLabels },
    spec: { nodeName: "node-1" },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  }),
  manifest("policy/v1", "PodDisruptionBudget", "default", "web", {
    spec: { selector, minAvailable: 0 },
    status: { observedGeneration: 1, currentHealthy: 1, desiredHealthy: 0, expectedPods: 1, disruptionsAllowed: 1 },
  }),
];

const eviction = (part: object = {}) => ({
  verb: "create",
  name: "running",
  subresource: "eviction",
  object: manifest("policy/v1", "Eviction", "default", "running", part),
});
const binding = (metadata: object = {}) => ({
  verb: "create",
  name: "pending",
  subresource: "binding",
  object: manifest("v1", "Binding", "default", "pending", { metadata, target: { kind: "Node", name: "node-1" } }),
});

/** Returns the verdict on one request, by default about pods, to which the server adds `misread` when it arrives. */
function verdictOn(request: object, misread: object = {}, given: object = { objects: OBJECTS }) {
  const workload = [{ kind: "raw", resource: "pods", atMs: 100, ...request }];
  const parts = { system: given, workload, phases: { chaosMs: APISERVER.durationMs } };
  const scenario = { ...scenarioWith(parts), component: "apiserver" } as ClusterScenario;
  expect(controlPlaneSuite.contradiction(scenario)).toBeNull();
  const misreading = (machine: Machine<ClusterTypes>): Machine<ClusterTypes> => ({
    ...machine,
    step(state, input) {
      if (input.kind !== "receive" || input.message.kind !== "apiCall") return machine.step(state, input);
      const message = { ...input.message, request: overlay<ApiRequest>(input.message.request, misread) };
      return machine.step(state, { ...input, message });
    },
  });
  const { processes, ...rest } = controlPlaneSuite.system(scenario);
  const system = () => ({
    ...rest,
    processes: processes.map((one) => ({ ...one, machine: misreading(one.machine) })),
  });
  return runScenario({ ...controlPlaneSuite, system }, scenario).verdict;
}

test.each([
  [
    "evicts at once without options",
    eviction(),
    { object: { deleteOptions: { gracePeriodSeconds: 0 } } },
    "without its grace period|deletionGracePeriodSeconds: expected 30, got 0",
  ],
  [
    "ignores a dry run in an eviction",
    eviction({ deleteOptions: { dryRun: ["All"] } }),
    { object: { deleteOptions: null } },
    "poddisruptionbudgets .* no request asks for",
  ],
  [
    "ignores the version in an eviction",
    eviction({ deleteOptions: { preconditions: { resourceVersion: "1" } } }),
    { object: { deleteOptions: null } },
    "nobody asked",
  ],
  [
    "refuses an eviction whose preconditions hold",
    eviction(),
    { object: { deleteOptions: { preconditions: { uid: "other" } } } },
    "its preconditions held",
  ],
  [
    "ignores the UID in the deletion of a collection",
    { verb: "deletecollection", options: { preconditions: { uid: "other" } } },
    { options: { preconditions: null } },
    "nobody asked",
  ],
  [
    "stores a dry run of a create",
    { verb: "create", object: pod("new"), dryRun: true },
    { dryRun: false },
    "created by a dry run",
  ],
  ["stores a dry run of a binding", { ...binding(), dryRun: true }, { dryRun: false }, "no request asks for"],
  ["does not store a binding", binding(), { dryRun: true }, "does not bind it"],
  [
    "drops the annotations of a binding",
    binding({ annotations: { note: "a" } }),
    { object: { metadata: { annotations: null } } },
    "no request asks for",
  ],
])("a server is noticed if it %s", (_, request, misread, explanation) => {
  expect(verdictOn(request)).toEqual({ kind: "holds" });
  expect(verdictOn(request, misread)).toMatchObject({ violation: { explanation: expect.stringMatching(explanation) } });
});

test.each([
  [[], {}],
  [[], { maxUnavailable: 2 }],
  [["MaxUnavailableStatefulSet"], {}],
  [["MaxUnavailableStatefulSet"], { maxUnavailable: 2 }],
])(
  "with the feature gates %j, a label changes nothing else in a stored StatefulSet with %j",
  (featureGates, rollingUpdate) => {
    const template = { metadata: { labels: selector.matchLabels }, spec: { containers } };
    const spec = { selector, template, updateStrategy: { rollingUpdate } };
    const system = {
      objects: [manifest("apps/v1", "StatefulSet", "default", "db", { spec })],
      config: { apiServer: { featureGates } },
    };
    const request = {
      verb: "patch",
      resource: "statefulsets",
      name: "db",
      patch: { metadata: { labels: { a: "b" } } },
    };
    expect(verdictOn(request, {}, system)).toEqual({ kind: "holds" });
  },
);
