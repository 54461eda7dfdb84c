/** Small inputs for the decisions of controllers: the order of scale-down, and the arithmetic of quotas. */
import type { Pod } from "../../../../models/machinery/kinds/index.ts";
import { isPodActive } from "../../../../models/machinery/pods.ts";
import { merged } from "../../../engine/generators/arbitrary.ts";
import { fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { listOf, mixture } from "../shared/draws.ts";
import { objectRef, podRef, refOf } from "../shared/episode.ts";
import { quotaScope, someAmounts } from "../shared/features/admission/policies.ts";
import { applying, barePod, deleting, patching } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { manifest } from "../shared/workloads.ts";
import { anyOf, type Change, changing } from "./changes.ts";
import { ago, type Component, controlledBy, ofKind, oneOf, withProbability } from "./component.ts";
import { withConnectionFaults } from "./connection-faults.ts";
import { withUntimedConditions } from "./malformed.ts";
import { LABELS, membership, ownerMetadata, podChange, replicaSet, somePods, workloadChange } from "./pods.ts";
import { withRefusals } from "./refusals.ts";
import { withFailedAdoption, withReplacement } from "./replacements.ts";
import { endingResize, reportsResources, withResources } from "./resizes.ts";
import { foreignCondition, optionalFields, withOwnerChange } from "./workloads.ts";

const ownedBy = (set: string) =>
  fc.constant({ metadata: { ...controlledBy("ReplicaSet", set), labels: { app: set } } });

/** The status of a ReplicaSet whose last sync could not create a pod. */
const FAILED_STATUS = {
  replicas: 1,
  observedGeneration: 1,
  conditions: [{ type: "ReplicaFailure", status: "True", reason: "FailedCreate", lastTransitionTime: ago(20) }],
};

const ORPHAN = barePod({ name: "orphan", labels: LABELS }, {});

/** A label that the template has and the selector lacks. Existing pods get it only through a change. */
const FURTHER_LABEL = { metadata: { labels: { tier: "front" } } };

const replicaSetObjects = fc
  .record({
    replicas: fc.constantFrom(0, 1, 1, 2, 2, 3, 6, null, null, null),
    minReadySeconds: fc.constantFrom(0, 15, 30),
    own: ownerMetadata,
    further: merged(optionalFields, foreignCondition),
    status: withProbability(0.15, oneOf({ status: FAILED_STATUS })),
    pods: somePods("web", 7, membership("ReplicaSet")),
    others: fc.oneof(fc.constant(null), fc.constant(null), somePods("old", 2, ownedBy("old"))),
  })
  .map(({ replicas, minReadySeconds, own, further, status, pods, others }) => {
    const metadata = others === null ? {} : controlledBy("Deployment", "web");
    const labels = { app: "old" };
    const spec = { selector: { matchLabels: labels }, template: { metadata: { labels } } };
    const sibling = others === null ? [] : [replicaSet("old", others.length, { metadata, spec }), ...others];
    const size = replicas ?? (pods as unknown as Pod[]).filter(isPodActive).length;
    const part = { metadata: { ...metadata, ...own }, spec: { minReadySeconds, template: FURTHER_LABEL }, ...status };
    return [overlay(replicaSet("web", size, part), further), ...pods, ...sibling];
  });

const replicaSetChanges = [
  podChange,
  fc.oneof(workloadChange("replicasets"), anyOf(applying(ORPHAN))),
  anyOf(patching(podRef("web-1"), FURTHER_LABEL)),
];

const replicaSetInputs = changing(
  withUntimedConditions(replicaSetObjects),
  replicaSetChanges,
  fc.constantFrom({}, {}, { burstReplicas: 2 }),
);

const disturbedReplicaSet = withReplacement(withOwnerChange(replicaSetInputs, "Pod", "pods"), "replicasets");

/**
 * A ReplicaSet with too many, too few or just enough pods, among which are orphans and pods of others. Another set of
 * its Deployment may have pods on the same nodes.
 */
export const REPLICASET: Component = withConnectionFaults(["pods", "pods", "replicasets"], {
  subject: ofKind("ReplicaSet"),
  durationMs: 2100,
  inputs: withRefusals(withFailedAdoption(disturbedReplicaSet, "replicasets"), "pods"),
});

/** Generates the affinity of a pod to pods that may be in other namespaces. */
const foreignAffinity = fc
  .tuple(
    fc.constantFrom("podAffinity", "podAntiAffinity"),
    oneOf({}, { namespaces: ["other"] }, { namespaceSelector: {} }),
    fc.boolean(),
  )
  .map(([side, namespaces, isRequired]) => {
    const term = { topologyKey: "zone", ...namespaces };
    const terms = isRequired
      ? { requiredDuringSchedulingIgnoredDuringExecution: [term] }
      : { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: term }] };
    return { affinity: { [side]: terms } };
  });

/** Generates the fields of a pod that decide which quotas count it, and by how much. */
const charged = fc
  .tuple(
    oneOf(
      {},
      { containers: [{ name: "main", resources: null }], initContainers: [{ name: "proxy", resources: null }] },
      { containers: [{ name: "main", resources: { limits: { cpu: "300m", memory: "128Mi" } } }] },
      { containers: [{ name: "main", resources: { limits: { "example.com/gpu": "1", "ephemeral-storage": "1Gi" } } }] },
      { initContainers: [{ name: "setup", image: "app:v1", resources: { limits: { cpu: "1" } } }] },
      { initContainers: [{ name: "proxy", resources: { limits: { cpu: "100m" } } }] },
      { resources: { requests: { cpu: "500m" }, limits: { cpu: "2" } } },
      { containers: [{ name: "main", resources: { limits: { "hugepages-2Mi": "4Mi" } } }] },
    ),
    withProbability(0.2, oneOf({ overhead: { cpu: "10m", memory: "16Mi" } })),
    withProbability(0.3, oneOf({ activeDeadlineSeconds: 60 })),
    withProbability(0.4, oneOf({ priorityClassName: "high" }, { priorityClassName: "low" })),
    withProbability(0.2, foreignAffinity),
  )
  .map((parts) => ({ spec: Object.assign({}, ...parts) }));

/** Generates the metadata of a counted object. A few are in a namespace without a quota. */
const placed = withProbability(0.08, oneOf({ metadata: { namespace: "other" } }));

const hard = someAmounts({
  pods: [5],
  "count/pods": [5],
  cpu: [9],
  "requests.memory": ["9Gi"],
  "limits.cpu": [9],
  "limits.memory": ["9Gi"],
  "requests.ephemeral-storage": ["9Gi"],
  "requests.example.com/gpu": [9],
  "hugepages-2Mi": ["1Gi"],
  resourcequotas: [5],
  services: [5],
  "services.nodeports": [5],
  "services.loadbalancers": [5],
  persistentvolumeclaims: [5],
  "requests.storage": ["9Gi"],
  "fast.storageclass.storage.k8s.io/requests.storage": ["9Gi"],
  "fast.storageclass.storage.k8s.io/persistentvolumeclaims": [5],
});

/** Generates the status of a quota. It is missing, has an outdated usage, or has outdated limits. */
const earlierStatus = fc.constantFrom<((hard: object) => object)[]>(
  () => ({}),
  (hard) => ({ status: { hard, used: Object.fromEntries(Object.keys(hard).map((name) => [name, "0"])) } }),
  (hard) => ({ status: { hard, used: hard } }),
  (hard) => ({ status: { hard: { ...hard, secrets: "1" }, used: { secrets: "0" } } }),
);

const PORTS = [
  { name: "a", port: 80, nodePort: 30_080 },
  { name: "b", port: 81 },
];

const counted = fc.oneof(
  oneOf(
    { ports: [{ port: 80 }] },
    { type: "NodePort", ports: PORTS },
    { type: "LoadBalancer", ports: PORTS },
    { type: "LoadBalancer", ports: PORTS, allocateLoadBalancerNodePorts: false },
  ).map((spec) => ["Service", spec] as const),
  fc
    .tuple(
      fc.constantFrom("500Mi", "2Gi"),
      merged(
        withProbability(0.6, oneOf({ storageClassName: "fast" }, { storageClassName: "slow" })),
        withProbability(0.5, oneOf({ volumeAttributesClassName: "gold" }, { volumeAttributesClassName: "silver" })),
      ),
    )
    .map(([storage, named]) => {
      const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } }, ...named };
      return ["PersistentVolumeClaim", spec] as const;
    }),
);

/** Generates the spec of a quota that counts only the pods or the claims in its scope. */
const scoped = mixture(
  [5, quotaScope(["high"]).map((scope) => ({ hard: { pods: "5" }, ...scope }))],
  [
    1,
    oneOf({ operator: "Exists" }, ...["In", "NotIn"].map((operator) => ({ operator, values: ["gold"] }))).map(
      (requirement) => ({
        hard: { persistentvolumeclaims: "5" },
        scopeSelector: { matchExpressions: [{ scopeName: "VolumeAttributesClass", ...requirement }] },
      }),
    ),
  ],
);

const ALL = objectRef("resourcequotas", "default", "all");

const quotaChange = anyOf(
  ...[{ pods: "7" }, { cpu: null }, { "count/replicasets.apps": "2" }].map((hard) => patching(ALL, { spec: { hard } })),
  deleting(objectRef("services", "default", "other-*")),
  deleting(objectRef("resourcequotas", "default", "scoped")),
);

/** Generates the pods of a namespace. In half of all lists, the running pods report their resources. */
const chargedPods = fc
  .tuple(somePods("web", 4, merged(charged, placed)), fc.boolean(), listOf(withResources, 4))
  .map(([pods, doReport, reports]) => (doReport ? pods.map((pod, i) => reports[i]!(pod)) : pods));

const resizeEnd: Change = (objects) => {
  const pod = (objects as unknown as readonly Pod[]).find((one) => one.kind === "Pod" && reportsResources(one));
  return pod ? endingResize(refOf(pod), pod) : null;
};

const quotaObjects = fc
  .tuple(hard, scoped, chargedPods, listOf(counted, 0, 3), earlierStatus)
  .map(([limits, scope, pods, others, statusFor]): readonly ManifestSpec[] => [
    manifest("v1", "ResourceQuota", "default", "all", { spec: { hard: limits }, ...statusFor(limits) }),
    manifest("v1", "ResourceQuota", "default", "scoped", { spec: scope, ...statusFor(scope.hard) }),
    ...pods,
    ...others.map(([kind, spec], i) => manifest("v1", kind, "default", `other-${i + 1}`, { spec })),
  ]);

/** Quotas with a missing or outdated status, in a namespace with pods, services and claims. */
export const QUOTA: Component = {
  subject: ofKind("ResourceQuota"),
  durationMs: 1500,
  inputs: changing(quotaObjects, [fc.oneof(podChange, podChange, fc.constant(resizeEnd)), quotaChange]),
};
