/** The objects of the API server's component runs, and the changes that requests ask for. */
import type { Container, Job, Pod } from "../../../../models/machinery/kinds/index.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { SUBJECTS } from "../shared/features/admission/writers.ts";
import { labels } from "../shared/features/api/patches.ts";
import { HOLD } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { ago, controlledBy, oneOf, withProbability } from "./component.ts";
import { LABELS } from "./pods.ts";
import { withResources } from "./resizes.ts";

/** A kind of object, as these runs generate it. */
export interface Kind {
  readonly apiVersion: string;
  readonly kind: string;
  /** Generates the content that a client gives a new object. */
  readonly content: Arbitrary<object>;
  /** Generates the fields that an object has got before the run, such as its status. */
  readonly history?: Arbitrary<object>;
  /** Generates a function that adds the fields of a status that depend on the object's content and history. */
  readonly report?: Arbitrary<(object: ManifestSpec) => ManifestSpec>;
  /** Merge patches of the object. The server must refuse or ignore some of them. */
  readonly changes: readonly object[];
  /** Merge patches for each subresource that can be updated. */
  readonly subresources?: Readonly<Record<string, readonly object[]>>;
}

/** Generates an object that has a part of each of these generators. */
export function merged(...parts: readonly Arbitrary<object>[]): Arbitrary<ManifestSpec> {
  return fc.tuple(...parts).map((drawn) => drawn.reduce<ManifestSpec>(overlay, {}));
}

/** Generates an object that has this field in the given share of all cases, with one of the values. */
export function optional(share: number, name: string, ...values: readonly unknown[]): Arbitrary<object> {
  return withProbability(share, oneOf(...values.map((value) => ({ [name]: value }))));
}

function within(name: string, ...parts: readonly Arbitrary<object>[]): Arbitrary<object> {
  return merged(...parts).map((drawn) => ({ [name]: drawn }));
}

/** Generates the labels, finalizers and owners of an object of any kind. */
export const metadata = within(
  "metadata",
  labels.map((drawn) => ({ labels: drawn })),
  optional(0.85, "labels", LABELS),
  optional(0.3, "annotations", { other: "a" }),
  optional(0.25, "finalizers", [HOLD], [HOLD], ["orphan"], ["foregroundDeletion"], [HOLD, "orphan"]),
  withProbability(0.15, oneOf(controlledBy("ReplicaSet", "web"))),
);

const container = (part: object = {}) => ({ name: "main", image: "app:v1", ...part });
const cpu = (request: string, limit: string) => ({
  containers: [container({ resources: { requests: { cpu: request }, limits: { cpu: limit } } })],
});
const readiness = (status: string) => ({ conditions: [{ type: "Ready", status, observedGeneration: 1 }] });

const PHASES = [
  [6, { phase: "Running", ...readiness("True") }],
  [3, { phase: "Running", ...readiness("False") }],
  [2, { phase: "Pending" }],
  [1, { phase: "Unknown" }],
  [1, { phase: "Succeeded" }],
  [1, { phase: "Failed" }],
] as const;

/** Returns the fields that the scheduler or a kubelet has added to the status of a pod. */
function podReport({ spec, status: { phase, conditions } = {} }: Pod): object {
  if (spec.nodeName === undefined)
    return phase === "Pending" && spec.schedulingGates === undefined ? { nominatedNodeName: "node-1" } : {};
  const hasEnded = phase === "Succeeded" || phase === "Failed";
  const ended = { terminated: { exitCode: Number(phase === "Failed"), finishedAt: ago(5) } };
  const state = hasEnded ? ended : phase === "Pending" ? { waiting: {} } : { running: { startedAt: ago(50) } };
  const ready = conditions?.[0]?.status === "True";
  const statusesOf = (containers: readonly Container[]) =>
    containers.map(({ name, image }) => ({ name, image, imageID: "", ready, restartCount: 0, state }));
  return {
    observedGeneration: 1,
    hostIP: "192.168.0.1",
    hostIPs: [{ ip: "192.168.0.1" }],
    podIP: "10.244.1.2",
    podIPs: [{ ip: "10.244.1.2" }],
    containerStatuses: statusesOf(spec.containers),
    initContainerStatuses: spec.initContainers && statusesOf(spec.initContainers),
    ...(phase === "Failed" && { reason: "Evicted", message: "The node was low on resource: memory." }),
  };
}

const POD: Kind = {
  apiVersion: "v1",
  kind: "Pod",
  content: within(
    "spec",
    oneOf({ containers: [container()] }, cpu("100m", "200m"), cpu("100m", "200m"), cpu("300m", "301m")),
    optional(0.7, "terminationGracePeriodSeconds", 0, 1, 10, 60),
    weighted<object>([14, { nodeName: "node-1" }], [7, {}], [1, { schedulingGates: [{ name: HOLD }] }]),
    optional(0.15, "activeDeadlineSeconds", 3600),
    optional(0.15, "initContainers", [
      { ...cpu("100m", "100m").containers[0], name: "proxy", restartPolicy: "Always" },
    ]),
  ),
  history: weighted<object>(...PHASES).map((status) => ({ status })),
  report: withResources.map((resized) => (pod) => {
    const reported = overlay(pod, { status: podReport(pod as unknown as Pod) });
    return (pod as unknown as Pod).spec.nodeName === undefined ? reported : resized(reported);
  }),
  changes: [...SUBJECTS["pods"]!.patches, { spec: { schedulingGates: null } }, { spec: { nodeName: "node-2" } }],
  subresources: {
    status: PHASES.map(([, status]) => ({ status })),
    resize: [{ spec: cpu("50m", "200m") }, { spec: cpu("250m", "300m") }, { spec: cpu("2", "3") }],
  },
};

const template = { metadata: { labels: LABELS }, spec: { containers: [container()] } };
const SCALES = [0, 1, 3, -1, null].map((replicas) => ({ spec: { replicas } }));
const TEMPLATE_CHANGES = [
  { spec: { template: { spec: { containers: [container({ image: "app:v2" })] } } } },
  ...SUBJECTS["replicasets"]!.patches,
];

/** The counts in the status of a workload that not every kind has. */
const OWN_COUNTS = {
  ReplicaSet: { fullyLabeledReplicas: 2, terminatingReplicas: 0 },
  Deployment: { updatedReplicas: 1, unavailableReplicas: 1, terminatingReplicas: 0, collisionCount: 1 },
  StatefulSet: { currentReplicas: 1, updatedReplicas: 1, collisionCount: 1 },
};

function workload(kind: keyof typeof OWN_COUNTS): Kind {
  const status = { observedGeneration: 1, replicas: 2 };
  return {
    apiVersion: "apps/v1",
    kind,
    content: within("spec", oneOf({ selector: { matchLabels: LABELS }, template }), optional(0.7, "replicas", 0, 2)),
    history: optional(0.7, "status", status, {
      ...status,
      readyReplicas: 2,
      availableReplicas: 1,
      ...OWN_COUNTS[kind],
    }),
    changes: [...TEMPLATE_CHANGES, ...SCALES],
    subresources: { status: [{ status }, { status: { replicas: 0 } }, { status: { replicas: -1 } }], scale: SCALES },
  };
}

const jobConditions = (...types: readonly string[]) => types.map((type) => ({ type, status: "True" }));

/** Returns the status that the Job controller has given a Job. One of the Job's pods has succeeded, and one has failed. */
function jobReport({ spec }: Job, hasFinished: boolean): object {
  const isIndexed = spec.completionMode === "Indexed";
  const counts = { startTime: ago(50), succeeded: 1, failed: 1, ready: 0, terminating: 0, uncountedTerminatedPods: {} };
  const indexes = isIndexed && { completedIndexes: "0", failedIndexes: "" };
  if (spec.suspend === true) return { ...counts, ...indexes, conditions: jobConditions("Suspended") };
  // The UIDs of an Indexed Job's succeeded pods are never listed, because their indexes count them.
  const uncountedTerminatedPods = { failed: ["pod-2"], ...(!isIndexed && { succeeded: ["pod-3"] }) };
  if (!hasFinished) return { ...counts, ...indexes, active: Number(isIndexed), uncountedTerminatedPods };
  const end = { succeeded: 2, completionTime: ago(5), conditions: jobConditions("SuccessCriteriaMet", "Complete") };
  return { ...counts, ...indexes, ...end, ...(isIndexed && { completedIndexes: "0,1" }) };
}

/** A Job is the only kind here whose deletion orphans its dependents by default. */
const JOB: Kind = {
  apiVersion: "batch/v1",
  kind: "Job",
  content: within(
    "spec",
    oneOf({ manualSelector: true, selector: { matchLabels: LABELS } }),
    oneOf({ template: overlay(template, { spec: { restartPolicy: "Never" } }) }),
    optional(0.3, "suspend", true),
    oneOf({ completions: 2 }, { completions: 2, completionMode: "Indexed", backoffLimitPerIndex: 2 }),
  ),
  report: fc
    .boolean()
    .map((hasFinished) => (job) => ({ ...job, status: jobReport(job as unknown as Job, hasFinished) })),
  changes: [
    TEMPLATE_CHANGES[0]!,
    ...[{ parallelism: 3 }, { completions: 3 }, { suspend: true }].map((spec) => ({ spec })),
  ],
  subresources: { status: [{ status: { ready: 0 } }, { status: { failed: 1 } }] },
};

const SERVICE_TYPES = [
  { type: "ClusterIP" },
  { type: "NodePort" },
  { type: "NodePort", ports: [{ port: 80, nodePort: 30_000 }] },
  { type: "LoadBalancer", externalTrafficPolicy: "Local" },
  { type: "ExternalName", externalName: "example.com" },
  { clusterIP: "None" },
  { clusterIP: "10.96.0.2" },
];

const SERVICE: Kind = {
  apiVersion: "v1",
  kind: "Service",
  content: oneOf(...SERVICE_TYPES.map((part) => ({ spec: { selector: LABELS, ports: [{ port: 80 }], ...part } }))),
  changes: [...SERVICE_TYPES, { ports: [{ port: 81 }] }].map((spec) => ({ spec })),
  subresources: { status: [{ status: { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } } }] },
};

/** Statuses that the disruption controller could have written, as pairs of healthy and required pods. */
const BUDGET_STATUSES = [
  [3, 2],
  [3, 1],
  [4, 1],
  [2, 2],
  [1, 2],
  [0, 0],
].map(([currentHealthy = 0, desiredHealthy = 0]) => ({
  observedGeneration: 1,
  expectedPods: 4,
  currentHealthy,
  desiredHealthy,
  disruptionsAllowed: Math.max(0, currentHealthy - desiredHealthy),
  conditions: [
    {
      type: "DisruptionAllowed",
      ...(currentHealthy > desiredHealthy
        ? { status: "True", reason: "SufficientPods" }
        : { status: "False", reason: "InsufficientPods" }),
      message: "",
      observedGeneration: 1,
      lastTransitionTime: ago(50),
    },
  ],
}));

const BUDGET: Kind = {
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  content: within(
    "spec",
    oneOf({ minAvailable: 2 }),
    optional(0.9, "selector", { matchLabels: LABELS }, { matchLabels: LABELS }, {}, { matchLabels: { tier: "a" } }),
    optional(0.4, "unhealthyPodEvictionPolicy", "AlwaysAllow", "IfHealthyBudget"),
  ),
  history: merged(
    oneOf(...BUDGET_STATUSES.map((status) => ({ status }))),
    optional(0.15, "status", { observedGeneration: 0 }),
    // The eviction of a pod was granted, but its deletion has failed or is complete.
    optional(0.25, "status", { disruptedPods: { a: ago(1) } }, { disruptedPods: { gone: ago(1) } }),
  ),
  changes: [{ minAvailable: 1 }, { selector: null }, { maxUnavailable: 1 }].map((spec) => ({ spec })),
};

const QUOTA_LIMITS = [
  { pods: "2", configmaps: "2", services: "2" },
  { pods: "3", "count/deployments.apps": "1", "services.nodeports": "1" },
  { pods: "9", "requests.cpu": "400m", "services.loadbalancers": "0" },
];
const USED = { pods: "1", configmaps: "1", services: "1", "requests.cpu": "200m" } as Readonly<Record<string, string>>;

const QUOTA: Kind = {
  apiVersion: "v1",
  kind: "ResourceQuota",
  // The server ignores the status of a new quota, so only those from before the run have one.
  content: oneOf(
    ...[
      ...QUOTA_LIMITS.map((hard) => ({ hard })),
      { hard: { pods: "1" }, scopes: ["Terminating"] },
      { hard: { pods: "2" }, scopes: ["NotBestEffort"] },
    ].map((spec) => {
      const used = Object.fromEntries(Object.keys(spec.hard).map((name) => [name, USED[name] ?? "0"]));
      return { spec, status: { hard: spec.hard, used } };
    }),
  ),
  changes: [{ spec: { hard: { pods: "1" } } }, { spec: { scopes: ["BestEffort"] } }],
};

const LIMITS = [
  { max: { cpu: "300m" } },
  { min: { cpu: "100m" }, default: { cpu: "400m" } },
  { defaultRequest: { cpu: "101m" }, min: { cpu: "101m" } },
].map((item) => ({ spec: { limits: [{ type: "Container", ...item }] } }));

/** The kinds of these runs, by resource. */
export const KINDS: Readonly<Record<string, Kind>> = {
  pods: POD,
  configmaps: {
    apiVersion: "v1",
    kind: "ConfigMap",
    content: oneOf({}, { data: { x: "a" } }),
    changes: SUBJECTS["configmaps"]!.patches,
  },
  services: SERVICE,
  deployments: workload("Deployment"),
  replicasets: workload("ReplicaSet"),
  statefulsets: workload("StatefulSet"),
  jobs: JOB,
  poddisruptionbudgets: BUDGET,
  resourcequotas: QUOTA,
  limitranges: { apiVersion: "v1", kind: "LimitRange", content: oneOf(...LIMITS), changes: LIMITS },
  namespaces: {
    apiVersion: "v1",
    kind: "Namespace",
    content: oneOf({}),
    changes: [{ spec: { finalizers: [] } }],
    subresources: {
      finalize: [{ spec: { finalizers: null } }, { spec: { finalizers: null } }, { spec: { finalizers: [HOLD] } }],
    },
  },
};

/**
 * Returns an object whose deletion began some seconds ago. Only a pod on a node has a grace period, so any other object
 * needs a finalizer in order to stay.
 */
export function terminating(object: ManifestSpec, sinceSeconds: number): ManifestSpec {
  if (object["kind"] === "Namespace")
    return overlay(object, { metadata: { deletionTimestamp: ago(sinceSeconds) }, status: { phase: "Terminating" } });
  const grace = (object["spec"] as { readonly nodeName?: string } | undefined)?.nodeName === undefined ? 0 : 30;
  const deletion = { deletionTimestamp: ago(sinceSeconds - grace), deletionGracePeriodSeconds: grace };
  const isHeld = grace > 0 || "finalizers" in (object["metadata"] as object);
  return overlay(object, { metadata: { ...deletion, ...(!isHeld && { finalizers: [HOLD] }) } });
}
