/** A namespace with tight policies, in which a user creates and deletes single objects. It blocks no workload. */

import { DEFAULT_STORAGE_CLASS_ANNOTATION, NO_PROVISIONER } from "../../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import { listOf, mixture, someOf } from "../../draws.ts";
import { type ClusterEpisodeContext, episodeStart, kubectl, objectRef, refOf, session } from "../../episode.ts";
import { IMAGES, manifest, namespaceManifest, priorityClass, storageClass } from "../../workloads.ts";
import { type ClusterPart, joined } from "../feature.ts";
import { changingPolicy, changingQuota, DEFAULT_PRIORITY_CLASS, quotaScope, someAmounts } from "./policies.ts";

const TENANT = "restricted";
const PRIORITY_CLASS = "tenant-priority";
const STORAGE_CLASSES = ["tenant-a", "tenant-b"] as const;

const hard = someAmounts({
  pods: [1, 2, 4],
  "count/pods": [2, 5],
  cpu: ["40m", "100m"],
  "requests.memory": ["32Mi", "80Mi"],
  "limits.cpu": ["60m", "200m"],
  configmaps: [0, 1, 2],
  "count/secrets": [1, 2],
  services: [1, 2],
  "services.nodeports": [0, 2, 3],
  persistentvolumeclaims: [1, 3],
  "requests.storage": ["2Gi", "4Gi"],
  [`${STORAGE_CLASSES[0]}.storageclass.storage.k8s.io/requests.storage`]: ["1Gi", "3Gi"],
});

/** Generates the limits of a second quota for the same objects, with room for all pods and claims. */
const wide = fc
  .constantFrom("1", "1", "2")
  .map((ports) => ({ pods: "20", persistentvolumeclaims: "20", "services.nodeports": ports }));

const limits = fc
  .tuple(
    fc.record(
      { min: fc.constantFrom({ cpu: "10m" }, { cpu: "20m" }), maxLimitRequestRatio: fc.constant({ cpu: "2" }) },
      { requiredKeys: [] },
    ),
    // `default` falls back to `max`, and `defaultRequest` to `default` or `min`. So these must often be missing.
    someOf({
      max: fc.constantFrom({ cpu: "40m" }, { cpu: "60m", memory: "32Mi" }),
      default: fc.constantFrom({ cpu: "40m" }, { cpu: "20m", memory: "16Mi" }),
      defaultRequest: fc.constant({ cpu: "20m" }),
    }),
    fc.subarray<object>([
      { type: "Pod", min: { cpu: "20m" }, max: { cpu: "80m" } },
      { type: "PersistentVolumeClaim", min: { storage: "1Gi" }, max: { storage: "2Gi" } },
    ]),
  )
  .map(([bounds, defaults, others]) => [{ type: "Container", ...bounds, ...defaults }, ...others]);

const resources = fc.constantFrom<object[]>(
  {},
  { requests: { cpu: "10m" } },
  { requests: { cpu: "20m", memory: "16Mi" }, limits: { cpu: "40m" } },
  { requests: { cpu: "20m", memory: "16Mi" }, limits: { cpu: "20m" } },
  { requests: { cpu: "20m" }, limits: { cpu: "60m", memory: "32Mi" } },
  { limits: { cpu: "40m", memory: "16Mi" } },
  { requests: { cpu: "40m", memory: "16Mi" }, limits: { cpu: "61m" } },
);

const container = (name: string) => resources.map((amounts) => ({ name, image: IMAGES.job, resources: amounts }));

/**
 * Generates a pod for the tenant's namespace. Most have a scheduling gate, which makes them cheap to simulate. The
 * others run and finish, and so release their quota.
 */
const pod = fc
  .record({
    containers: weighted([3, ["main"]], [1, ["main", "second"]]).chain((names) => fc.tuple(...names.map(container))),
    initContainers: weighted<string[]>([3, []], [1, ["init"]]).chain((names) => fc.tuple(...names.map(container))),
    more: fc.constantFrom<object[]>(
      {},
      {},
      { activeDeadlineSeconds: 3600 },
      { priorityClassName: PRIORITY_CLASS },
      { priorityClassName: DEFAULT_PRIORITY_CLASS },
    ),
    gate: weighted<object>([2, { schedulingGates: [{ name: "example.com/hold" }] }], [1, {}]),
  })
  .map(({ more, gate, ...containers }) => ({
    spec: { ...containers, ...more, ...gate, restartPolicy: "Never", terminationGracePeriodSeconds: 1 },
  }));

const claim = fc
  .tuple(
    fc.constantFrom("500Mi", "1Gi", "1Gi", "2Gi", "3Gi"),
    fc.constantFrom<object[]>({}, { storageClassName: "" }, { storageClassName: STORAGE_CLASSES[0] }),
  )
  .map(([storage, named]) => ({
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } }, ...named },
  }));

const service = fc
  .tuple(fc.constantFrom("ClusterIP", "NodePort"), fc.constantFrom([80], [80, 81]))
  .map(([type, ports]) => ({ spec: { type, ports: ports.map((port) => ({ name: `p${port}`, port })) } }));

const anyObject = mixture(
  [5, fc.tuple(fc.constant("Pod"), pod)],
  [3, fc.tuple(fc.constant("PersistentVolumeClaim"), claim)],
  [1, fc.tuple(fc.constant("Service"), service)],
  [1, fc.tuple(fc.constantFrom("ConfigMap", "Secret"), fc.constant({}))],
);

/**
 * Generates operations that create objects, often at the same moment, and delete half of them again. Some creations are
 * repeated, and then fail after their quota was charged.
 */
function operations(context: ClusterEpisodeContext): Arbitrary<readonly ClusterOperation[]> {
  const one = fc.record({
    object: anyObject,
    number: fc.nat(5),
    by: session,
    times: weighted([2, 1], [1, 2]),
    livesMs: fc.option(fc.nat(5000), { freq: 2 }),
  });
  const burst = fc.tuple(episodeStart(context, 0), listOf(one, 1, 4));
  return listOf(burst, 3, 8).map((bursts) =>
    bursts.flatMap(([atMs, objects]) =>
      objects.flatMap(({ object: [kind, body], number, by, times, livesMs }): ClusterOperation[] => {
        const object = manifest("v1", kind, TENANT, `own-${number}`, body);
        const creates = Array.from({ length: times }, () => kubectl.create(atMs, by, [object]));
        return livesMs === null ? creates : [...creates, kubectl.delete(atMs + livesMs, by, refOf(object))];
      }),
    ),
  );
}

/** A service whose type changes, and with it the number of its node ports. */
function growingService(context: ClusterEpisodeContext): Arbitrary<ClusterPart> {
  const change = fc.tuple(episodeStart(context, 0), session, weighted([3, "NodePort"], [1, "ClusterIP"]));
  const ports = [80, 81].map((port) => ({ name: `p${port}`, port }));
  return listOf(change, 1, 3).map((changes) => ({
    workload: changes.map(([atMs, by, type]) =>
      kubectl.apply(atMs, by, [manifest("v1", "Service", TENANT, "growing", { spec: { type, ports } })]),
    ),
    objects: [manifest("v1", "Service", TENANT, "growing", { spec: { type: "ClusterIP", ports } })],
  }));
}

/** A pod that gets a deadline, and so enters a quota of the scope Terminating, which may be full. */
function podGettingDeadline(context: ClusterEpisodeContext): Arbitrary<ClusterPart> {
  const spec = {
    schedulingGates: [{ name: "example.com/hold" }],
    containers: [{ name: "main", image: IMAGES.job, resources: { limits: { cpu: "20m", memory: "16Mi" } } }],
  };
  return fc.tuple(episodeStart(context, 0), session, fc.constantFrom("0", "0", "9")).map(([atMs, by, pods]) => ({
    workload: [kubectl.patch(atMs, by, objectRef("pods", TENANT, "timed"), { spec: { activeDeadlineSeconds: 3600 } })],
    objects: [
      manifest("v1", "Pod", TENANT, "timed", { spec }),
      manifest("v1", "ResourceQuota", TENANT, "deadlines", { spec: { hard: { pods }, scopes: ["Terminating"] } }),
    ],
  }));
}

/** A storage class that may be the default one, and that changes. Nothing is provisioned for it. */
function changingClass(context: ClusterEpisodeContext, name: string): Arbitrary<ClusterPart> {
  const versions = fc.constantFrom("true", "true", "false").map((isDefault) => {
    const metadata = { annotations: { [DEFAULT_STORAGE_CLASS_ANNOTATION]: isDefault } };
    return storageClass(name, { metadata, provisioner: NO_PROVISIONER, volumeBindingMode: "WaitForFirstConsumer" });
  });
  return changingPolicy(context, versions);
}

export function tenant(context: ClusterEpisodeContext): Arbitrary<ClusterPart> {
  const objects = [namespaceManifest(TENANT), priorityClass(PRIORITY_CLASS, { value: -5, preemptionPolicy: "Never" })];
  const ranges = limits.map((items) => manifest("v1", "LimitRange", TENANT, "bounds", { spec: { limits: items } }));
  const scoped = quotaScope([PRIORITY_CLASS]).chain((scope) =>
    changingQuota(context, [TENANT, "scoped"], someAmounts({ pods: [0, 1, 2] }), scope),
  );
  const sometimes = (part: Arbitrary<ClusterPart>) => fc.option(part, { freq: 2 });
  return joined([
    operations(context).map((workload) => ({ objects, workload })),
    sometimes(podGettingDeadline(context)),
    changingQuota(context, [TENANT, "all"], hard),
    sometimes(scoped),
    fc.option(changingPolicy(context, ranges), { freq: 4 }),
    fc.option(changingQuota(context, [TENANT, "wide"], wide), { freq: 4 }),
    growingService(context),
    changingClass(context, STORAGE_CLASSES[0]),
    sometimes(changingClass(context, STORAGE_CLASSES[1])),
  ]);
}
