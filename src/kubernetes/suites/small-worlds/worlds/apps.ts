/** The small worlds of ReplicaSets, Deployments, StatefulSets, DaemonSets, autoscalers and the database operator. */
import type { WorldSpec } from "../types.ts";
import {
  BINDER,
  CLAIM_SPEC,
  COLLECTOR,
  create,
  creation,
  DELETE_POD,
  DISOWN_POD,
  deletion,
  edit,
  FAIL_POD,
  FORCE_POD,
  FOREGROUND,
  failPod,
  LABELS,
  manifest,
  ORPHAN,
  patch,
  pod,
  podSpec,
  RELABEL_POD,
  remove,
  replacement,
  STORAGE_CLASS,
  scale,
  setImage,
  UNREADY_POD,
  workload,
} from "./objects.ts";

/** The properties that all workloads share. */
const COMMON = [
  "workloads/statuses-are-valid",
  "apiserver/observed-generation-not-ahead",
  "workloads/available-pods-are-counted",
  "workloads/deleted-objects-go",
];

const replicaSet = workload("ReplicaSet");
const REPLICASET = {
  controllers: ["replicaset", COLLECTOR],
  properties: ["workloads/replicasets-converge", ...COMMON],
  related: ["workloads/apps/idle-replicasets-are-done"],
};

const controller = manifest("v1", "ReplicationController", "web", {
  spec: { selector: LABELS, template: { metadata: { labels: LABELS }, spec: podSpec() } },
});

const deployment = workload("Deployment");
const withoutSurge = workload("Deployment", {
  replicas: 2,
  strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } },
});
const DEPLOYMENT = {
  controllers: ["deployment", "replicaset", COLLECTOR],
  properties: ["workloads/deployments-converge", ...COMMON],
  related: ["workloads/apps/idle-deployments-are-done"],
  lag: 1,
};

const statefulSet = workload("StatefulSet");
const parallelSet = workload("StatefulSet", { podManagementPolicy: "Parallel" });
const setWithClaims = (persistentVolumeClaimRetentionPolicy: object) =>
  workload("StatefulSet", {
    persistentVolumeClaimRetentionPolicy,
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: CLAIM_SPEC }],
  });
const owningSet = setWithClaims({ whenDeleted: "Delete" });
const STATEFULSET = {
  controllers: ["statefulset", COLLECTOR],
  properties: ["workloads/statefulsets-converge", "workloads/claims-have-their-owner", ...COMMON],
};

const daemonSet = workload("DaemonSet");
const DAEMONSET = { controllers: ["daemonset", COLLECTOR], properties: ["workloads/daemonsets-converge", ...COMMON] };

const autoscaler = manifest(
  "autoscaling/v2",
  "HorizontalPodAutoscaler",
  "web",
  {
    spec: {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "ReplicaSet", name: "web" },
      maxReplicas: 2,
      metrics: [{ type: "Resource", resource: { name: "cpu", target: { type: "AverageValue", averageValue: "1" } } }],
    },
  },
  { annotations: { "load.seatrial/cpu": "1" } },
);
const load = (cpu: string) => patch(autoscaler, { metadata: { annotations: { "load.seatrial/cpu": cpu } } });

const database = manifest("example.com/v1", "Database", "web", {
  spec: { replicas: 1, image: "app:v1", storage: "1Gi" },
});

export const APPS_WORLDS: readonly WorldSpec[] = [
  {
    ...REPLICASET,
    name: "replicaset",
    first: [create(replicaSet)],
    edits: [
      DELETE_POD,
      FAIL_POD,
      RELABEL_POD,
      DISOWN_POD,
      scale(replicaSet, 0),
      scale(replicaSet, 2),
      replacement(replicaSet),
    ],
    searches: [
      { disturbances: 1, size: 3100 },
      {
        disturbances: 2,
        size: 11_000,
        faults: ["relist", "restart", "fail"],
        lag: 3,
        findings: ["owner-replaced-during-a-relist", "pod-gone-before-it-was-seen"],
      },
    ],
  },
  {
    ...REPLICASET,
    name: "replicaset-adoption",
    setup: [create(pod("stray"))],
    first: [create(workload("ReplicaSet", { replicas: 0 }))],
    edits: [FORCE_POD, RELABEL_POD, DISOWN_POD, scale(replicaSet, 1), deletion(replicaSet, ORPHAN)],
    lag: 3,
    searches: [
      { disturbances: 1, size: 1700, findings: ["terminating-pod-loses-its-owner"] },
      {
        disturbances: 2,
        size: 2400,
        faults: ["relist"],
        findings: ["adopted-pod-gone-before-it-was-seen", "terminating-pod-loses-its-owner"],
      },
    ],
  },
  {
    ...REPLICASET,
    name: "replicaset-successor",
    setup: [create(replicaSet)],
    first: [patch(replicaSet, { spec: { minReadySeconds: 5 } })],
    edits: [replacement(replicaSet), UNREADY_POD, deletion(replicaSet, FOREGROUND)],
    searches: [{ disturbances: 1, size: 600, findings: ["replicaset-status-on-a-successor"] }],
  },
  {
    name: "replicationcontroller",
    controllers: ["replicationcontroller"],
    properties: ["workloads/replication-controllers-converge", ...COMMON],
    first: [create(controller)],
    edits: [DELETE_POD, FAIL_POD, scale(controller, 0)],
    searches: [{ disturbances: 1, size: 6000, faults: ["relist", "fail", "restart", "wait"] }],
  },
  {
    ...DEPLOYMENT,
    name: "deployment",
    setup: [create(deployment)],
    edits: [
      setImage(deployment, "app:v2"),
      scale(deployment, 0),
      scale(deployment, 2),
      DELETE_POD,
      edit("deletes a ReplicaSet", remove(["replicasets", "*"])),
    ],
    searches: [
      { disturbances: 1, size: 1400 },
      { disturbances: 2, size: 660, faults: ["loseAnswer", "restart"], lag: 0 },
    ],
  },
  {
    ...DEPLOYMENT,
    name: "deployment-creation",
    first: [create(deployment)],
    edits: [scale(deployment, 0), edit("pauses the Deployment", patch(deployment, { spec: { paused: true } }))],
    searches: [{ disturbances: 1, size: 5400 }],
  },
  {
    ...DEPLOYMENT,
    name: "deployment-rollout",
    setup: [create(deployment)],
    first: setImage(deployment, "app:v2").requests,
    edits: [setImage(deployment, "app:v1")],
    faults: ["restart"],
    lag: 0,
    searches: [{ disturbances: 1, size: 920 }],
  },
  {
    ...DEPLOYMENT,
    name: "deployment-scaling",
    setup: [create(withoutSurge)],
    first: setImage(deployment, "missing:v1").requests,
    edits: [
      edit(
        "scales to 1 with a good image",
        patch(deployment, { spec: { replicas: 1, template: { spec: podSpec({}, "app:v2") } } }),
      ),
    ],
    faults: [],
    lag: 0,
    searches: [{ disturbances: 1, size: 1200, findings: ["kubernetes-102551"] }],
  },
  {
    ...DEPLOYMENT,
    name: "deployment-strategy",
    setup: [create(deployment)],
    first: setImage(deployment, "missing:v1").requests,
    faults: [],
    lag: 0,
    edits: [
      edit(
        "changes size, image and strategy",
        patch(deployment, {
          spec: {
            replicas: 2,
            strategy: { type: "Recreate", rollingUpdate: null },
            template: { spec: podSpec({}, "app:v2") },
          },
        }),
      ),
      edit(
        "changes image and strategy",
        patch(deployment, {
          spec: { strategy: { type: "Recreate", rollingUpdate: null }, template: { spec: podSpec({}, "app:v2") } },
        }),
      ),
    ],
    searches: [{ disturbances: 1, size: 160, findings: ["kubernetes-125568"] }],
  },
  {
    ...STATEFULSET,
    name: "statefulset",
    first: [create(statefulSet)],
    edits: [DELETE_POD, FAIL_POD, scale(statefulSet, 0), scale(statefulSet, 2), replacement(statefulSet)],
    searches: [
      { disturbances: 1, size: 3800 },
      { disturbances: 2, size: 7600, faults: ["relist", "restart"], findings: ["owner-replaced-during-a-relist"] },
    ],
  },
  {
    ...STATEFULSET,
    name: "statefulset-scale-down",
    setup: [create(workload("StatefulSet", { replicas: 3 }))],
    edits: [
      edit(
        "makes two pods fail and scales to 1",
        failPod(["pods", "web-1"]),
        failPod(["pods", "web-2"]),
        ...scale(statefulSet, 1).requests,
      ),
    ],
    faults: ["restart"],
    lag: 0,
    searches: [{ disturbances: 2, size: 180, findings: ["ended-pods-block-scaling-down"] }],
  },
  {
    ...STATEFULSET,
    name: "statefulset-update",
    settings: { statefulset: { allowsMaxUnavailable: true } },
    setup: [create(parallelSet)],
    first: setImage(parallelSet, "missing:v1").requests,
    edits: [setImage(parallelSet, "app:v2")],
    searches: [{ disturbances: 1, size: 1600, findings: ["kubernetes-137409", "statefulset-counts-below-zero"] }],
  },
  {
    ...STATEFULSET,
    name: "statefulset-rollout",
    setup: [create(parallelSet)],
    first: setImage(parallelSet, "app:v2").requests,
    edits: [setImage(parallelSet, "app:v3"), setImage(parallelSet, "app:v1"), DELETE_POD],
    searches: [{ disturbances: 1, size: 4700, findings: ["statefulset-counts-below-zero"] }],
  },
  {
    ...STATEFULSET,
    name: "statefulset-claims",
    setup: [create(STORAGE_CLASS), create(owningSet)],
    first: [remove(owningSet, ORPHAN)],
    edits: [creation(owningSet), DELETE_POD],
    searches: [
      { disturbances: 1, size: 320 },
      { disturbances: 2, size: 2600, findings: ["statefulset-ignores-its-claims"] },
    ],
  },
  {
    ...STATEFULSET,
    name: "statefulset-retention",
    controllers: ["statefulset", COLLECTOR, BINDER],
    setup: [create(STORAGE_CLASS), create(setWithClaims({ whenScaled: "Delete" }))],
    first: scale(statefulSet, 0).requests,
    edits: [edit("deletes a pod in the foreground", remove(["pods", "web-0"], FOREGROUND))],
    lag: 1,
    searches: [{ disturbances: 1, size: 1000, findings: ["surplus-pod-and-its-claim-wait"] }],
  },
  {
    ...DAEMONSET,
    name: "daemonset",
    first: [create(daemonSet)],
    edits: [DELETE_POD, FAIL_POD, DISOWN_POD, replacement(daemonSet)],
    searches: [
      { disturbances: 1, size: 5200, findings: ["daemonset-expects-pods-of-its-predecessor"] },
      {
        disturbances: 2,
        size: 6800,
        faults: ["relist"],
        lag: 3,
        findings: [
          "daemonset-expects-pods-of-its-predecessor",
          "owner-replaced-during-a-relist",
          "pod-gone-before-it-was-seen",
        ],
      },
    ],
  },
  {
    ...DAEMONSET,
    name: "daemonset-nodes",
    nodes: 2,
    setup: [create(workload("DaemonSet", {}, { schedulingGates: [{ name: "example.com/quota" }] }))],
    edits: [
      edit("deletes a node", remove(["nodes", "node-2"])),
      edit("taints a node", patch(["nodes", "node-2"], { spec: { taints: [{ key: "gone", effect: "NoExecute" }] } })),
    ],
    searches: [{ disturbances: 2, size: 170, findings: ["daemonset-ignores-a-deleted-node"] }],
  },
  {
    ...DAEMONSET,
    name: "daemonset-surge",
    setup: [
      create(
        workload("DaemonSet", {
          minReadySeconds: 30,
          updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
        }),
      ),
    ],
    first: setImage(daemonSet, "app:v2").requests,
    edits: [DELETE_POD],
    faults: ["clockBack", "restart", "loseAnswer", "wait"],
    searches: [{ disturbances: 1, size: 3300, findings: ["daemonset-surge-behind-a-clock"] }],
  },
  {
    name: "autoscaler",
    controllers: ["horizontal-pod-autoscaler", "replicaset"],
    settings: {
      "horizontal-pod-autoscaler": {
        downscaleStabilizationUs: 10_000_000,
        cpuInitializationUs: 0,
        initialReadinessDelayUs: 0,
      },
    },
    properties: ["workloads/autoscalers-converge", "workloads/statuses-are-valid"],
    setup: [create(replicaSet), create(autoscaler)],
    first: [load("2")],
    edits: [edit("lowers the load", load("1")), scale(replicaSet, 3)],
    horizonUs: 60_000_000,
    lag: 1,
    searches: [{ disturbances: 1, size: 2300 }],
  },
  {
    name: "database-operator",
    controllers: ["database-operator", COLLECTOR, BINDER],
    properties: ["workloads/operator-databases-converge", "workloads/deleted-objects-go"],
    setup: [create(STORAGE_CLASS)],
    first: [create(database)],
    edits: [scale(database, 0), FORCE_POD, deletion(database)],
    searches: [
      { disturbances: 1, size: 3300 },
      { disturbances: 2, size: 4400, faults: ["relist"] },
    ],
  },
];
