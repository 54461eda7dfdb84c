import { NO_PROVISIONER, NOT_READY_TAINT, UNREACHABLE_TAINT } from "../../../../models/machinery/well-known.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import type { WorkloadKind, WorkloadPatch, WorkloadPlan } from "../../cluster/scenario/workload-plan.ts";
import { overlay } from "./overlay.ts";

/** Images with different behaviours. The programs of `job`, `longJob` and `failingJob` end. */
export const IMAGES = {
  v1: "app:v1",
  v2: "app:v2",
  /** Takes seconds to get ready. */
  slow: "slow:v1",
  /** Ends with an error twice, and then keeps running. */
  flaky: "flaky:v1",
  /** Ignores SIGTERM, so that only SIGKILL stops it. */
  stubborn: "stubborn:v1",
  /** Never gets ready. */
  broken: "broken:v1",
  /** Does not exist in the registry. */
  missing: "missing:v1",
  job: "job:v1",
  /** Runs so long that another pod of the job may fail meanwhile, and ignores SIGTERM. */
  longJob: "long-job:v1",
  /** Always ends with an error. */
  failingJob: "failing-job:v1",
  /** The first attempt to create its container on a node never returns. */
  stalling: "stalling:v1",
  /** Stops answering probes after a while. */
  hanging: "hanging:v1",
  /** The images `hungry` and `greedy` use a lot of memory. */
  hungry: "hungry:v1",
  greedy: "greedy:v1",
} as const;

/** The behaviour of these images; any other image gets ready at once, and runs until it is stopped. */
export const IMAGE_BEHAVIOURS = [
  { image: "slow:*", readyAfterMs: 4000, startsAfterMs: 2000 },
  { image: "flaky:*", exitsAfterMs: 1500, exitCode: 1, exitsTimes: 2 },
  { image: "stubborn:*", ignoresSigterm: true },
  { image: "broken:*", readyAfterMs: 3_600_000 },
  { image: "missing:*", pullFails: true },
  { image: "job:*", exitsAfterMs: 2000 },
  { image: "long-job:*", exitsAfterMs: 12_000, ignoresSigterm: true },
  { image: "failing-job:*", exitsAfterMs: 1000, exitCode: 1 },
  { image: "stalling:*", createStalls: 1 },
  { image: "hanging:*", hangsAfterMs: 3000, ignoresSigterm: true },
  { image: "hungry:*", memoryMi: 2500, stopsAfterMs: 1500 },
  { image: "greedy:*", memoryMi: 4000 },
] as const;

/** The schedule of a CronJob without features. */
export const EACH_MINUTE = "*/1 * * * *";

export function resourceOf(kind: WorkloadKind): string {
  return `${kind.toLowerCase()}s`;
}

export function isJob({ kind }: Pick<WorkloadPlan, "kind">): boolean {
  return kind === "Job" || kind === "CronJob";
}

/** The manifests of a workload, beginning with the workload itself. */
export function manifestsOf(plan: WorkloadPlan): readonly ManifestSpec[] {
  const { name, namespace, budget, service, given, patches = [] } = plan;
  if (given !== undefined) return [patches.reduce(applyPatch, withReplicas(given, plan.replicas))];
  const metadata = { name, namespace, labels: { app: name } };
  const selector = { matchLabels: { app: name } };
  const manifests: ManifestSpec[] = [patches.reduce(applyPatch, { ...workloadOf(plan), metadata })];
  if (budget !== null)
    manifests.push({ apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata, spec: { ...budget, selector } });
  if (plan.kind === "StatefulSet" && plan.claims !== "none") manifests.push(...volumesOf(plan));
  const spec = { selector: { app: name }, ports: [{ port: 80 }] };
  if (service || plan.kind === "StatefulSet") manifests.push({ apiVersion: "v1", kind: "Service", metadata, spec });
  return manifests;
}

function applyPatch(workload: ManifestSpec, patch: WorkloadPatch): ManifestSpec {
  const { metadata, spec, job, podMetadata, pod, container } = patch;
  const containers = container && [{ name: "main", ...container }];
  const template = { metadata: podMetadata, spec: { containers } };
  const inPlace = (part: unknown) => ({
    spec: workload["kind"] === "CronJob" ? { jobTemplate: { spec: part } } : part,
  });
  const ofJob = isJob(workload as Pick<WorkloadPlan, "kind">) ? job : {};
  const parts = [{ metadata, spec }, ...[ofJob, { template: { spec: pod } }, { template }].map(inPlace)];
  return parts.reduce<ManifestSpec>(overlay, workload);
}

/** All volumes that a StatefulSet may ever claim, with a storage class that has no provisioner. */
function volumesOf({ name, claims, patches = [] }: WorkloadPlan): readonly ManifestSpec[] {
  const volumes = Array.from({ length: VOLUMES }, (_, i) => {
    const volumeHandle = `volume-${name}-${i}`;
    const source = patches.some(({ csi }) => csi)
      ? { csi: { driver: "csi.example.com", volumeHandle } }
      : { hostPath: { path: `/volumes/${name}-${i}` } };
    const spec = { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], storageClassName: `local-${name}` };
    return manifest("v1", "PersistentVolume", "", volumeHandle, { spec: { ...spec, ...source } });
  });
  return [storageClass(`local-${name}`, { provisioner: NO_PROVISIONER, volumeBindingMode: claims }), ...volumes];
}

/**
 * The number of volumes for a StatefulSet: the highest replica count that any operation or episode can set, which is
 * three more than the initial maximum of five.
 */
const VOLUMES = 8;

function claimTemplatesOf({ name, claims }: WorkloadPlan) {
  if (claims === "none") return {};
  const spec = {
    accessModes: ["ReadWriteOnce"],
    storageClassName: `local-${name}`,
    resources: { requests: { storage: "1Gi" } },
  };
  // Some claims are deleted with their set, the others stay.
  const whenDeleted = claims === "Immediate" ? "Delete" : "Retain";
  return {
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec }],
    persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled: "Retain" },
  };
}

/** The manifest with another number of replicas, if its kind has the field. */
function withReplicas(manifest: ManifestSpec, replicas: number): ManifestSpec {
  const scales = ["Deployment", "ReplicaSet", "StatefulSet"].includes(String(manifest["kind"]));
  return scales ? { ...manifest, spec: { ...(manifest["spec"] as object), replicas } } : manifest;
}

/**
 * The update strategy for StatefulSets with minReadySeconds, which excludes the first pod from updates. Every update of
 * such a set that reaches its first pod triggers kubernetes#136831, which ends the run. With this default, only sets
 * that a feature gives another strategy get that far.
 */
export const FIRST_POD_HELD_BACK = { updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 1 } } };

function workloadOf(plan: WorkloadPlan): ManifestSpec {
  const { kind, name, replicas, surge, unavailable, recreate, parallel } = plan;
  const selector = { matchLabels: { app: name } };
  const template = templateOf(plan, "Always");
  const minReady = plan.minReadySeconds === 0 ? {} : { minReadySeconds: plan.minReadySeconds };
  switch (kind) {
    case "Deployment": {
      const rollingUpdate = { maxSurge: surge, maxUnavailable: unavailable };
      const strategy = recreate ? { type: "Recreate" } : { type: "RollingUpdate", rollingUpdate };
      return { apiVersion: "apps/v1", kind, spec: { ...minReady, replicas, selector, strategy, template } };
    }
    case "ReplicaSet":
      return { apiVersion: "apps/v1", kind, spec: { ...minReady, replicas, selector, template } };
    case "StatefulSet": {
      const podManagementPolicy = parallel ? "Parallel" : "OrderedReady";
      const spec = { ...minReady, replicas, serviceName: name, selector, podManagementPolicy, template };
      const strategy = plan.minReadySeconds === 0 ? {} : FIRST_POD_HELD_BACK;
      return { apiVersion: "apps/v1", kind, spec: { ...spec, ...strategy, ...claimTemplatesOf(plan) } };
    }
    case "DaemonSet": {
      // With two to four nodes, this share is no whole number.
      const most = unavailable === 2 || unavailable === "25%" ? "60%" : 1;
      const rollingUpdate = parallel ? { maxSurge: most, maxUnavailable: 0 } : { maxSurge: 0, maxUnavailable: most };
      const updateStrategy = { type: "RollingUpdate", rollingUpdate };
      return { apiVersion: "apps/v1", kind, spec: { ...minReady, selector, updateStrategy, template } };
    }
    case "Job":
      return { apiVersion: "batch/v1", kind, spec: jobSpecOf(plan) };
    case "CronJob": {
      const jobTemplate = { spec: jobSpecOf({ ...plan, replicas: 1 }) };
      const concurrencyPolicy = parallel ? "Allow" : "Forbid";
      return { apiVersion: "batch/v1", kind, spec: { schedule: EACH_MINUTE, concurrencyPolicy, jobTemplate } };
    }
  }
}

function jobSpecOf(plan: WorkloadPlan) {
  const restartPolicy = plan.recreate ? "OnFailure" : "Never";
  return {
    completions: plan.replicas,
    parallelism: Math.max(1, Math.ceil(plan.replicas / 2)),
    backoffLimit: plan.image === IMAGES.failingJob ? 2 : 20,
    template: templateOf({ ...plan, readinessProbe: false, livenessProbe: false }, restartPolicy),
  };
}

function templateOf(plan: WorkloadPlan, restartPolicy: string) {
  const { name, image, graceSeconds, tolerationSeconds, readinessProbe, livenessProbe } = plan;
  const probe = { httpGet: { path: "/", port: 80 }, periodSeconds: 2 };
  const toleration = (key: string) => ({ key, operator: "Exists", effect: "NoExecute", tolerationSeconds });
  return {
    metadata: { labels: { app: name } },
    spec: {
      containers: [
        {
          name: "main",
          image,
          resources: { requests: { cpu: "100m", memory: "64Mi" } },
          ...(readinessProbe ? { readinessProbe: probe } : {}),
          ...(livenessProbe ? { livenessProbe: { ...probe, initialDelaySeconds: 5 } } : {}),
          ...(livenessProbe ? { startupProbe: { ...probe, failureThreshold: 30 } } : {}),
        },
      ],
      restartPolicy,
      terminationGracePeriodSeconds: graceSeconds,
      ...(plan.kind !== "DaemonSet" && { tolerations: [NOT_READY_TAINT, UNREACHABLE_TAINT].map(toleration) }),
    },
  };
}

/** Returns an object. An empty namespace is left out, and the `metadata` of `rest` follows the name. */
export function manifest(apiVersion: string, kind: string, namespace: string, name: string, rest: object = {}) {
  const { metadata = {}, ...content } = rest as { readonly metadata?: object };
  return { apiVersion, kind, metadata: { name, ...(namespace && { namespace }), ...metadata }, ...content };
}

export function namespaceManifest(name: string, rest: object = {}): ManifestSpec {
  return manifest("v1", "Namespace", "", name, rest);
}

export function priorityClass(name: string, rest: object): ManifestSpec {
  return manifest("scheduling.k8s.io/v1", "PriorityClass", "", name, rest);
}

export function disruptionBudget(namespace: string, name: string, spec: object): ManifestSpec {
  return manifest("policy/v1", "PodDisruptionBudget", namespace, name, { spec });
}

export function storageClass(name: string, rest: object): ManifestSpec {
  return manifest("storage.k8s.io/v1", "StorageClass", "", name, rest);
}
