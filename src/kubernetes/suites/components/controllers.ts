/** Small inputs for the decisions of controllers: the order of scale-down, and the arithmetic of rollouts, autoscalers and quotas. */
import * as keys from "../../../../models/machinery/well-known.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { fc } from "../../../engine/harness/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { namespaced, quotaScope, someAmounts } from "../shared/features/admission/policies.ts";
import { autoscalerSpec } from "../shared/features/apps/autoscalers.ts";
import { ago, type Component, controlledBy, listOf, ofKind, oneOf, withProbability } from "./component.ts";
import { LABELS, replicaSet, somePods, TEMPLATE } from "./pods.ts";

const ofApps = (...names: string[]) => names.map((name) => `workloads/apps/${name}`);
const ownedBy = (set: string) => fc.constant({ metadata: controlledBy("ReplicaSet", set) });

/** A ReplicaSet with too many or too few pods. Another set of its Deployment may have pods on the same nodes. */
export const REPLICASET: Component = {
  subject: ofKind("ReplicaSet"),
  properties: ofApps("scale-down-order", "replicaset-changes-are-justified", "statuses-match-the-view"),
  objects: fc
    .record({
      replicas: fc.constantFrom(0, 1, 1, 1, 2, 2, 3, 5),
      minReadySeconds: fc.constantFrom(0, 15, 30),
      pods: somePods("web", 7, ownedBy("web")),
      others: fc.option(somePods("old", 2, ownedBy("old")), { freq: 2 }),
    })
    .map(({ replicas, minReadySeconds, pods, others }) => {
      const metadata = others === null ? {} : controlledBy("Deployment", "web");
      const sibling = others === null ? [] : [replicaSet("old", others.length, { metadata }), ...others];
      return [replicaSet("web", replicas, { metadata, spec: { minReadySeconds } }), ...pods, ...sibling];
    }),
};

const bound = fc.constantFrom<(number | string)[]>(0, 1, 2, 3, "10%", "25%", "50%", "100%");

/** Generates the size of a ReplicaSet, and by how many pods its counts of all and of available pods fall short of that. */
const setCounts = fc.tuple(
  fc.constantFrom(0, 1, 2, 3, 5, 8),
  weighted([5, 0], [1, 1]),
  weighted([3, 0], [1, 1], [1, 8]),
);

/** A Deployment in the middle of a rolling update, which may have been scaled since its last sync. */
export const DEPLOYMENT: Component = {
  subject: ofKind("Deployment"),
  properties: ofApps("deployment-changes-are-justified", "statuses-match-the-view"),
  objects: fc
    .record({
      sizes: fc.tuple(fc.integer({ min: 1, max: 12 }), fc.option(fc.nat(12), { freq: 2 })),
      rollingUpdate: fc
        .record({ maxSurge: bound, maxUnavailable: bound })
        .filter(({ maxSurge, maxUnavailable }) => maxSurge !== 0 || maxUnavailable !== 0),
      sets: listOf(setCounts, 1, 3),
      hasNewSet: weighted([4, true], [1, false]),
      paused: weighted([7, false], [1, true]),
    })
    .map(({ sizes: [before, now], rollingUpdate, sets, hasNewSet, paused }) => {
      const { maxSurge } = rollingUpdate;
      const surge = typeof maxSurge === "number" ? maxSurge : Math.ceil((Number.parseInt(maxSurge, 10) * before) / 100);
      const templateOf = (revision: number) => ({ metadata: { annotations: { revision: String(revision) } } });
      const spec = {
        replicas: now ?? before,
        paused,
        selector: { matchLabels: LABELS },
        strategy: { rollingUpdate },
        template: {
          ...TEMPLATE,
          metadata: { labels: LABELS, ...templateOf(sets.length + (hasNewSet ? 0 : 1)).metadata },
        },
      };
      const replicaSets = sets.map(([size, missing, unavailable], i) => {
        const hash = { [keys.POD_TEMPLATE_HASH_LABEL]: `hash-${i + 1}` };
        const annotations = {
          [keys.REVISION_ANNOTATION]: String(i + 1),
          [keys.DESIRED_REPLICAS_ANNOTATION]: String(before),
          [keys.MAX_REPLICAS_ANNOTATION]: String(before + surge),
        };
        const replicas = Math.max(0, size - missing);
        const available = Math.max(0, replicas - unavailable);
        return replicaSet(`web-${i + 1}`, size, {
          metadata: {
            ...controlledBy("Deployment", "web"),
            labels: hash,
            annotations,
            creationTimestamp: ago(100 - i),
          },
          spec: {
            selector: { matchLabels: hash },
            template: { metadata: { ...templateOf(i + 1).metadata, labels: hash } },
          },
          status: { observedGeneration: 1, replicas, readyReplicas: available, availableReplicas: available },
        });
      });
      return [{ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" }, spec }, ...replicaSets];
    }),
};

/** Generates a load that is spread over up to six pods, in steps that are small enough to meet an autoscaler's tolerance. */
const load = fc.tuple(fc.integer({ min: 1, max: 300 }), fc.integer({ min: 1, max: 100 })).map(([cpu, memory]) => ({
  annotations: { "load.seatrial/cpu": `${4 * cpu}m`, "load.seatrial/memory": `${8 * memory}Mi` },
}));

const withoutRequests = oneOf({ spec: { containers: [{ name: "main", resources: null }] } });

/** An autoscaler whose pods may be starting, unready or gone, and whose target may have another number of replicas. */
export const AUTOSCALER: Component = {
  subject: ofKind("HorizontalPodAutoscaler"),
  properties: ofApps("autoscalers-follow-their-metrics"),
  settings: { syncUs: 30_000, downscaleStabilizationUs: 0 },
  objects: fc
    .tuple(
      autoscalerSpec,
      withProbability(0.9, load),
      somePods("web", 6, withProbability(0.03, withoutRequests)),
      weighted([4, 0], [1, 1], [1, -1]),
    )
    .map(([spec, metadata, pods, more]) => [
      {
        apiVersion: "autoscaling/v2",
        kind: "HorizontalPodAutoscaler",
        metadata: { name: "web", ...metadata },
        spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "ReplicaSet", name: "web" }, ...spec },
      },
      replicaSet("web", Math.max(0, pods.length + more)),
      ...pods,
    ]),
};

/** Generates the fields of a pod that decide which quotas count it, and by how much. */
const charged = fc
  .tuple(
    oneOf(
      {},
      { containers: [{ name: "main", resources: null }], initContainers: [{ name: "proxy", resources: null }] },
      { containers: [{ name: "main", resources: { limits: { cpu: "300m", memory: "128Mi" } } }] },
      { containers: [{ name: "main", resources: { limits: { "example.com/gpu": "1", "ephemeral-storage": "1Gi" } } }] },
      { initContainers: [{ name: "setup", image: "app:v1", resources: { limits: { cpu: "1" } } }] },
      { resources: { requests: { cpu: "500m" }, limits: { cpu: "2" } } },
    ),
    withProbability(0.2, oneOf({ overhead: { cpu: "10m", memory: "16Mi" } })),
    withProbability(0.3, oneOf({ activeDeadlineSeconds: 60 })),
    withProbability(0.4, oneOf({ priorityClassName: "high" }, { priorityClassName: "low" })),
  )
  .map((parts) => ({ spec: Object.assign({}, ...parts) }));

const hard = someAmounts({
  pods: [5],
  "count/pods": [5],
  cpu: [9],
  "requests.memory": ["9Gi"],
  "limits.cpu": [9],
  "limits.memory": ["9Gi"],
  "requests.ephemeral-storage": ["9Gi"],
  "requests.example.com/gpu": [9],
  services: [5],
  "services.nodeports": [5],
  "services.loadbalancers": [5],
  persistentvolumeclaims: [5],
  "requests.storage": ["9Gi"],
  "fast.storageclass.storage.k8s.io/requests.storage": ["9Gi"],
});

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
      withProbability(0.6, oneOf({ storageClassName: "fast" }, { storageClassName: "slow" })),
    )
    .map(([storage, named]) => {
      const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } }, ...named };
      return ["PersistentVolumeClaim", spec] as const;
    }),
);

/** Quotas without a status, in a namespace with pods, services and claims. */
export const QUOTA: Component = {
  subject: ofKind("ResourceQuota"),
  properties: ["apiserver/quota-usage-is-counted"],
  objects: fc
    .tuple(hard, quotaScope(["high"]), somePods("web", 4, charged), listOf(counted, 0, 3))
    .map(([limits, scope, pods, others]): readonly ManifestSpec[] => [
      namespaced("ResourceQuota", "default", "all", { spec: { hard: limits } }),
      namespaced("ResourceQuota", "default", "scoped", { spec: { hard: { pods: "5" }, ...scope } }),
      ...pods,
      ...others.map(([kind, spec], i) => namespaced(kind, "default", `other-${i + 1}`, { spec })),
    ]),
};
