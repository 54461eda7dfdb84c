import { NO_PROVISIONER, VOLUME_PROTECTION_FINALIZER } from "../../../../../models/machinery/well-known.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { type Arbitrary, fc } from "../../../../harness/fast-check.ts";
import { weighted } from "../../../shared/arbitrary.ts";
import { anyNode, kubectl, objectRef } from "../../episode.ts";
import { IMAGES } from "../../workloads.ts";
import { controllerSettings, type FeatureContext, type FeatureTable } from "../feature.ts";
import { type Action, barePod, deletePod, release, timeline } from "./actions.ts";

const SESSION = 1;
const DRIVER = "csi.example.com";

const claimRef = (name: string) => objectRef("persistentvolumeclaims", "default", name);
const volumeRef = (name: string) => objectRef("persistentvolumes", "", name);
const reclaimPolicy = fc.constantFrom("Retain", "Delete");

const attachSettings = fc
  .record({
    unmountUs: fc.constantFrom(3_000_000, 10_000_000, 40_000_000),
    attachUs: fc.constantFrom(100_000, 500_000, 2_000_000),
    detachUs: fc.constantFrom(100_000, 500_000, 2_000_000),
  })
  .map((settings) => controllerSettings({ "persistentvolume-attach-detach": settings }));

function claimOf(name: string, spec: ManifestSpec): ManifestSpec {
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name, namespace: "default" }, spec };
}

function volumeOf(name: string, spec: ManifestSpec, labels: ManifestSpec = {}): ManifestSpec {
  const csi = { driver: DRIVER, volumeHandle: name };
  return { apiVersion: "v1", kind: "PersistentVolume", metadata: { name, labels }, spec: { ...spec, csi } };
}

function classOf(name: string, fields: ManifestSpec): ManifestSpec {
  return { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name }, ...fields };
}

function podWith(name: string, claimName: string, spec: ManifestSpec, image: string): ManifestSpec {
  return barePod({ name }, { ...spec, volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] }, image);
}

const rarely = <T>(value: Arbitrary<T>): Arbitrary<T | undefined> =>
  fc.oneof({ weight: 5, arbitrary: fc.constant(undefined) }, { weight: 1, arbitrary: value });

/** Removes the fields that were drawn as absent. */
function defined(fields: ManifestSpec): ManifestSpec {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

const POOL_CLAIMS = ["pooled-1", "pooled-2", "pooled-3"];
const POOL_VOLUMES = ["pool-1", "pool-2", "pool-3", "pool-4"];

/** Fields that claims and volumes share. Most values are the usual ones, so that several volumes suit a claim. */
const shared = {
  storageClassName: weighted([7, "pool"], [1, "other-pool"]),
  volumeMode: rarely(fc.constantFrom("Block", "Filesystem")),
};

const poolVolume = (name: string) =>
  fc
    .record({
      ...shared,
      capacity: fc.constantFrom("1Gi", "2Gi", "3Gi").map((storage) => ({ storage })),
      accessModes: weighted([4, ["ReadWriteOnce"]], [2, ["ReadWriteOnce", "ReadOnlyMany"]], [1, ["ReadOnlyMany"]]),
      persistentVolumeReclaimPolicy: reclaimPolicy,
      claimRef: rarely(fc.constantFrom(...POOL_CLAIMS).map((claim) => ({ namespace: "default", name: claim }))),
      tier: fc.constantFrom("fast", "slow"),
    })
    .map(({ tier, ...spec }) => volumeOf(name, defined(spec), { tier }));

const poolClaim = (name: string) =>
  fc
    .record({
      ...shared,
      resources: fc.constantFrom("1Gi", "1Gi", "2Gi").map((storage) => ({ requests: { storage } })),
      accessModes: weighted([4, ["ReadWriteOnce"]], [1, ["ReadOnlyMany"]]),
      selector: rarely(fc.constant({ matchLabels: { tier: "fast" } })),
      volumeName: rarely(fc.constantFrom(...POOL_VOLUMES)),
    })
    .map((spec) => claimOf(name, defined(spec)));

const create =
  (object: ManifestSpec): Action =>
  (atMs) => [{ kind: "create", atMs, session: SESSION, objects: [object], manifests: [] }];

/** Pods use claims: for a long time, until they complete, or on a node that the scheduler has not chosen. */
function userAction(context: FeatureContext, names: readonly string[], claims: readonly string[]): Arbitrary<Action> {
  const name = fc.constantFrom(...names);
  const creation = fc
    .tuple(
      name,
      fc.constantFrom(...claims),
      fc.option(anyNode(context), { freq: 2 }),
      fc.constantFrom(IMAGES.stubborn, IMAGES.job),
    )
    .map(([pod, claim, nodeName, image]) =>
      create(podWith(pod, claim, { restartPolicy: "Never", ...(nodeName !== null && { nodeName }) }, image)),
    );
  return fc.oneof(
    creation,
    creation,
    name.map(
      (pod): Action =>
        (atMs) => [deletePod(atMs, SESSION, pod)],
    ),
  );
}

/** Features of claims, volumes and attachments. */
export const STORAGE_FEATURES: FeatureTable = {
  /** Volumes are disks, which a node has to attach before its pods can start. Pods are deleted, also by force. */
  disks: {
    kinds: ["StatefulSet"],
    weight: 2,
    forWorkload: ({ name, claims }, context) => {
      if (claims === "none") return null;
      const deletion = fc.tuple(fc.nat(1), fc.constantFrom(-1, 0)).map(
        ([ordinal, gracePeriodSeconds]): Action =>
          (atMs) => [
            {
              ...kubectl.delete(atMs, SESSION, objectRef("pods", "default", `${name}-${ordinal}`)),
              ...(gracePeriodSeconds === 0 && { gracePeriodSeconds }),
            },
          ],
      );
      return fc
        .tuple(attachSettings, timeline(context, deletion, 2))
        .map(([system, workload]) => ({ csi: true, system, workload }));
    },
  },

  /** Claims and volumes of different sizes, modes, classes and labels come and go, and pods use some of them. */
  volumePool: {
    weight: 1.5,
    forCluster: (context) => {
      const [claim, volume] = [fc.constantFrom(...POOL_CLAIMS), fc.constantFrom(...POOL_VOLUMES)];
      const users = ["pool-user-1", "pool-user-2"];
      const action = fc.oneof(
        { weight: 4, arbitrary: claim.chain(poolClaim).map(create) },
        { weight: 3, arbitrary: userAction(context, users, POOL_CLAIMS) },
        {
          weight: 3,
          arbitrary: claim.map(
            (name): Action =>
              (atMs) => [kubectl.delete(atMs, SESSION, claimRef(name))],
          ),
        },
        { weight: 1, arbitrary: volume.chain(poolVolume).map(create) },
        {
          weight: 1,
          arbitrary: volume.map(
            (name): Action =>
              (atMs) => [kubectl.delete(atMs, SESSION, volumeRef(name))],
          ),
        },
      );
      return fc
        .record({
          storageClass: fc.record({
            provisioner: fc.constantFrom(NO_PROVISIONER, DRIVER),
            reclaimPolicy,
            volumeBindingMode: fc.constantFrom("Immediate", "Immediate", "WaitForFirstConsumer"),
          }),
          volumes: fc.subarray(POOL_VOLUMES).chain((names) => fc.tuple(...names.map(poolVolume))),
          claims: fc.subarray(POOL_CLAIMS, { minLength: 1 }).chain((names) => fc.tuple(...names.map(poolClaim))),
          changes: timeline(context, action, 12),
        })
        .map(({ storageClass, volumes, claims, changes }) => ({
          objects: [classOf("pool", storageClass), ...volumes, ...claims],
          workload: [...changes, ...users.map((name) => deletePod(context.chaosMs, SESSION, name))],
        }));
    },
  },

  /** Pods on several nodes want one disk, and its claim is deleted under them and created again. */
  sharedDisk: {
    forCluster: (context) => {
      const users = ["disk-user-1", "disk-user-2"];
      const modes = fc.constantFrom("ReadWriteOnce", "ReadWriteOnce", "ReadWriteMany");
      return fc.tuple(modes, reclaimPolicy, attachSettings).chain(([mode, policy, system]) => {
        const claim = claimOf("disk", {
          storageClassName: "shared-disk",
          accessModes: [mode],
          resources: { requests: { storage: "1Gi" } },
        });
        const other = fc.constantFrom<Action>(
          create(claim),
          (atMs) => [kubectl.delete(atMs, SESSION, claimRef("disk"))],
          ...users.map(
            (name): Action =>
              (atMs) => [
                { ...kubectl.delete(atMs, SESSION, objectRef("pods", "default", name)), gracePeriodSeconds: 0 },
              ],
          ),
        );
        return timeline(context, fc.oneof(userAction(context, users, ["disk"]), other), 8).map((changes) => ({
          system,
          objects: [
            classOf("shared-disk", { provisioner: DRIVER, reclaimPolicy: policy }),
            claim,
            podWith(users[0]!, "disk", { terminationGracePeriodSeconds: 5 }, IMAGES.stubborn),
          ],
          workload: [...changes, ...users.map((name) => deletePod(context.chaosMs, SESSION, name))],
        }));
      });
    },
  },

  /** An administrator frees, removes and replaces the only volume of a class, whether or not its claim still has it. */
  volumeByHand: {
    weight: 0.6,
    forCluster: (context) =>
      reclaimPolicy.chain((persistentVolumeReclaimPolicy) => {
        const common = { storageClassName: "by-hand", accessModes: ["ReadWriteOnce"] };
        const volume = volumeOf("by-hand", { ...common, capacity: { storage: "1Gi" }, persistentVolumeReclaimPolicy });
        const claim = claimOf("by-hand", { ...common, resources: { requests: { storage: "1Gi" } } });
        const ref = volumeRef("by-hand");
        const action = fc.constantFrom<Action>(
          create(claim),
          create(volume),
          (atMs) => [kubectl.delete(atMs, SESSION, claimRef("by-hand"))],
          (atMs) => [kubectl.patch(atMs, SESSION, ref, { spec: { claimRef: null } })],
          (atMs) => [kubectl.delete(atMs, SESSION, ref), release(atMs, SESSION, ref, VOLUME_PROTECTION_FINALIZER)],
        );
        return timeline(context, action, 6).map((workload) => ({ objects: [volume, claim], workload }));
      }),
  },
};
