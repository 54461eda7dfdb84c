import {
  HOSTNAME_LABEL,
  NO_PROVISIONER,
  NOT_READY_TAINT,
  UNREACHABLE_TAINT,
  ZONE_LABEL,
} from "../../../models/machinery/well-known.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import type { WorkloadKind, WorkloadPlan } from "../../cluster/scenario/workload-plan.ts";
import { planOfManifest } from "../../cluster/scenario/workload-plan.ts";
import { type Arbitrary, fc } from "../../harness/fast-check.ts";
import { IMAGES } from "../kubernetes/workloads.ts";
import { weighted } from "../shared/arbitrary.ts";
import { DEDICATED, DISK, GPU } from "./nodes.ts";

type Fields = Readonly<Record<string, unknown>>;

/** Priority classes. Pods of the class `patient` preempt no others. */
export const PRIORITIES = { urgent: 10_000, high: 1000, low: -10, patient: 5000 } as const;
export type Priority = keyof typeof PRIORITIES;

const priorityClasses: readonly ManifestSpec[] = Object.entries(PRIORITIES).map(([name, value]) => ({
  apiVersion: "scheduling.k8s.io/v1",
  kind: "PriorityClass",
  metadata: { name },
  value,
  ...(name === "patient" ? { preemptionPolicy: "Never" } : {}),
}));

/**
 * Storage classes. Volumes of `zonal` exist, each in one zone, and are bound when the pod has a node. Volumes of `made`
 * are provisioned when the pod has a node. Volumes of `instant` exist, and are bound at once.
 */
export const ZONAL_CLASS = "zonal";
export const PROVISIONED_CLASS = "made";
export const IMMEDIATE_CLASS = "instant";

const storageClasses: readonly ManifestSpec[] = [
  { name: ZONAL_CLASS, provisioner: NO_PROVISIONER, volumeBindingMode: "WaitForFirstConsumer" },
  { name: PROVISIONED_CLASS, provisioner: "example.com/disks", volumeBindingMode: "WaitForFirstConsumer" },
  { name: IMMEDIATE_CLASS, provisioner: NO_PROVISIONER, volumeBindingMode: "Immediate" },
].map(({ name, ...rest }) => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name },
  ...rest,
}));

/** The first objects of every run: priority classes, storage classes and volumes. */
export function baseObjects(zones: number, volumes: number): readonly ManifestSpec[] {
  const made = Array.from({ length: volumes }, (_, i) => zonalVolume(`v${i + 1}`, `zone-${(i % zones) + 1}`));
  return [...priorityClasses, ...storageClasses, ...made];
}

/** A volume that can only be used in a zone. */
export function zonalVolume(name: string, zone: string, storageClassName = ZONAL_CLASS): ManifestSpec {
  const matchExpressions = [{ key: ZONE_LABEL, operator: "In", values: [zone] }];
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name },
    spec: {
      capacity: { storage: "1Gi" },
      accessModes: ["ReadWriteOnce"],
      persistentVolumeReclaimPolicy: "Retain",
      storageClassName,
      hostPath: { path: `/data/${name}` },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  };
}

export function claim(name: string, storageClassName: string): ManifestSpec {
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name, namespace: "default" },
    spec: claimSpec(storageClassName),
  };
}

function claimSpec(storageClassName: string) {
  return { storageClassName, accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
}

/** Constraints of pods on their nodes, besides CPU and memory. */
export const POD_CONSTRAINTS = [
  "disk",
  "disks",
  "softDisk",
  "apart",
  "softApart",
  "apartInZone",
  "together",
  "softTogether",
  "spreadHosts",
  "spreadZones",
  "softSpread",
  "tolerates",
  "gpu",
  "hostPort",
] as const;
export type PodConstraint = (typeof POD_CONSTRAINTS)[number];

/** The parameters of a workload's pods. */
export interface PodPlan {
  readonly app: string;
  /** Another app, for affinities with its pods. */
  readonly friend: string;
  readonly cpu: string;
  readonly memory: string;
  readonly image: string;
  readonly priority: Priority | null;
  readonly graceSeconds: number;
  readonly wishes: readonly PodConstraint[];
}

export const podPlan: Arbitrary<Omit<PodPlan, "app" | "friend">> = fc.record({
  cpu: weighted([1, "100m"], [3, "300m"], [3, "500m"], [2, "800m"], [1, "1500m"]),
  memory: fc.constantFrom("32Mi", "128Mi", "512Mi"),
  image: weighted<string>([5, IMAGES.v1], [1, IMAGES.slow], [1, IMAGES.stubborn]),
  priority: weighted<Priority | null>([4, null], [1, "low"], [2, "high"], [1, "urgent"], [1, "patient"]),
  graceSeconds: fc.constantFrom(1, 2, 5),
  wishes: fc.oneof(
    { weight: 2, arbitrary: fc.constant<PodConstraint[]>([]) },
    { weight: 3, arbitrary: fc.subarray([...POD_CONSTRAINTS], { minLength: 1, maxLength: 1 }) },
    { weight: 2, arbitrary: fc.subarray([...POD_CONSTRAINTS], { minLength: 2, maxLength: 3 }) },
  ),
});

const TOLERATIONS = [NOT_READY_TAINT, UNREACHABLE_TAINT].map((key) => ({
  key,
  operator: "Exists",
  effect: "NoExecute",
  tolerationSeconds: 5,
}));

/** The spec of a pod or of a pod template. */
export function podSpec(plan: PodPlan, more: Fields = {}): Fields {
  const { cpu, memory, image, priority, graceSeconds, wishes } = plan;
  const has = (constraint: PodConstraint) => wishes.includes(constraint);
  const requests = { cpu, memory, ...(has("gpu") ? { [GPU]: 1 } : {}) };
  const limits = has("gpu") ? { limits: { [GPU]: 1 } } : {};
  const container = {
    name: "main",
    image,
    resources: { requests, ...limits },
    ...(has("hostPort") ? { ports: [{ containerPort: 80, hostPort: 8080 }] } : {}),
  };
  const spread = spreadOf(plan);
  const affinity = affinityOf(plan);
  return {
    containers: [container],
    terminationGracePeriodSeconds: graceSeconds,
    tolerations: has("tolerates")
      ? [...TOLERATIONS, { key: DEDICATED, operator: "Exists", effect: "NoSchedule" }]
      : TOLERATIONS,
    ...(priority === null ? {} : { priorityClassName: priority }),
    ...(has("disk") ? { nodeSelector: { [DISK]: "ssd" } } : {}),
    ...(spread.length === 0 ? {} : { topologySpreadConstraints: spread }),
    ...(Object.keys(affinity).length === 0 ? {} : { affinity }),
    ...more,
  };
}

function spreadOf({ app, wishes }: PodPlan): readonly Fields[] {
  const spread = (topologyKey: string, whenUnsatisfiable: string, maxSkew: number) => ({
    maxSkew,
    topologyKey,
    whenUnsatisfiable,
    labelSelector: { matchLabels: { app } },
  });
  const found: Fields[] = [];
  if (wishes.includes("spreadHosts")) found.push(spread(HOSTNAME_LABEL, "DoNotSchedule", 1));
  if (wishes.includes("spreadZones")) found.push(spread(ZONE_LABEL, "DoNotSchedule", 1));
  if (wishes.includes("softSpread")) found.push(spread(found.length === 0 ? ZONE_LABEL : DISK, "ScheduleAnyway", 1));
  return found;
}

function affinityOf({ app, friend, wishes }: PodPlan): Fields {
  const has = (constraint: PodConstraint) => wishes.includes(constraint);
  const term = (of: string, topologyKey: string) => ({ labelSelector: { matchLabels: { app: of } }, topologyKey });
  const soft = (of: string, topologyKey: string) => ({ weight: 10, podAffinityTerm: term(of, topologyKey) });
  const disk = (operator: string, values?: readonly string[]) => ({
    matchExpressions: [{ key: DISK, operator, ...(values === undefined ? {} : { values }) }],
  });
  const node = {
    ...(has("disks")
      ? { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [disk("In", ["hdd"]), disk("Exists")] } }
      : {}),
    ...(has("softDisk")
      ? { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 20, preference: disk("NotIn", ["ssd"]) }] }
      : {}),
  };
  const apart = [
    ...(has("apart") ? [term(app, HOSTNAME_LABEL)] : []),
    ...(has("apartInZone") ? [term(friend, ZONE_LABEL)] : []),
  ];
  const anti = {
    ...(apart.length === 0 ? {} : { requiredDuringSchedulingIgnoredDuringExecution: apart }),
    ...(has("softApart") ? { preferredDuringSchedulingIgnoredDuringExecution: [soft(app, HOSTNAME_LABEL)] } : {}),
  };
  const together = {
    ...(has("together") ? { requiredDuringSchedulingIgnoredDuringExecution: [term(friend, ZONE_LABEL)] } : {}),
    ...(has("softTogether") ? { preferredDuringSchedulingIgnoredDuringExecution: [soft(friend, HOSTNAME_LABEL)] } : {}),
  };
  const filled = (name: string, value: Fields) => (Object.keys(value).length === 0 ? {} : { [name]: value });
  return { ...filled("nodeAffinity", node), ...filled("podAntiAffinity", anti), ...filled("podAffinity", together) };
}

/** A pod without an owner. */
export function pod(name: string, plan: PodPlan, more: Fields = {}): ManifestSpec {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default", labels: { app: plan.app } },
    spec: podSpec(plan, more),
  };
}

/** The fields of a pod's spec that mount a claim. */
export function claimMountFields(claimName: string): Fields {
  return { volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] };
}

export const KINDS = [
  "Deployment",
  "ReplicaSet",
  "StatefulSet",
  "Job",
  "DaemonSet",
] as const satisfies readonly WorkloadKind[];

interface Workload {
  readonly plan: WorkloadPlan;
  /** Other objects for it: a disruption budget, if it has one. */
  readonly beside: readonly ManifestSpec[];
}

const options = fc.record({
  replicas: fc.integer({ min: 1, max: 6 }),
  budget: weighted([2, null], [1, { maxUnavailable: 1 }], [1, { minAvailable: 1 }]),
  claims: weighted<string | null>([1, null], [2, ZONAL_CLASS], [1, PROVISIONED_CLASS]),
});

/** Generates workloads of these kinds, with the names `w1`, `w2` and so on. */
export function workloadPlans(kinds: readonly (typeof KINDS)[number][]): Arbitrary<readonly Workload[]> {
  const one = fc.record({
    kind: fc.constantFrom(...kinds),
    pods: podPlan,
    options,
    friend: fc.integer({ min: 1, max: 4 }),
  });
  return fc.array(one, { minLength: 1, maxLength: 4, size: "max" }).map((list) =>
    list.map(({ kind, pods, options: { replicas, budget, claims }, friend }, i): Workload => {
      const name = `w${i + 1}`;
      const image = kind === "Job" ? IMAGES.job : pods.image;
      // A DaemonSet has no constraints, because some nodes would never meet them.
      const wishes = kind === "DaemonSet" ? [] : pods.wishes;
      const plan: PodPlan = { ...pods, image, wishes, app: name, friend: `w${Math.min(friend, list.length)}` };
      const given = manifestOf(kind, name, replicas, plan, claims);
      const selector = { matchLabels: { app: name } };
      const metadata = { name, namespace: "default" };
      const pdb = { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata, spec: { ...budget, selector } };
      return {
        plan: { ...planOfManifest(given), replicas, image },
        beside: budget === null || kind === "Job" || kind === "DaemonSet" ? [] : [pdb],
      };
    }),
  );
}

export function manifestOf(
  kind: (typeof KINDS)[number],
  name: string,
  replicas: number,
  plan: PodPlan,
  claims: string | null = null,
): ManifestSpec {
  const template = {
    metadata: { labels: { app: name } },
    spec: podSpec(plan, kind === "Job" ? { restartPolicy: "Never" } : {}),
  };
  const selector = { matchLabels: { app: name } };
  const metadata = { name, namespace: "default", labels: { app: name } };
  const apps = (spec: Fields): ManifestSpec => ({ apiVersion: "apps/v1", kind, metadata, spec });
  switch (kind) {
    case "Deployment":
    case "ReplicaSet":
      return apps({ replicas, selector, template });
    case "StatefulSet": {
      const templates =
        claims === null ? {} : { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec(claims) }] };
      return apps({ replicas, serviceName: name, selector, podManagementPolicy: "Parallel", template, ...templates });
    }
    case "DaemonSet":
      return apps({ selector, template });
    case "Job":
      return {
        apiVersion: "batch/v1",
        kind,
        metadata,
        spec: { completions: replicas + 1, parallelism: replicas, backoffLimit: 20, template },
      };
  }
}
