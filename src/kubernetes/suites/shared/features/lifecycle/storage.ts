import {
  BOUND_BY_CONTROLLER_ANNOTATION,
  NO_PROVISIONER,
  PROVISIONED_BY_ANNOTATION,
  VOLUME_PROTECTION_FINALIZER,
} from "../../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { outage } from "../../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { oneIn } from "../../draws.ts";
import { anyNode, episodeStart, kubectl, nodeRef, objectRef, podRef } from "../../episode.ts";
import { withoutNulls } from "../../overlay.ts";
import { IMAGES, storageClass } from "../../workloads.ts";
import { type ClusterPart, controllerSettings, type FeatureContext, type FeatureTable, joined } from "../feature.ts";
import { claimSpec } from "../scheduling/volumes.ts";
import { type Action, barePod, deleting, inSession, patching, release, sequence, timeline } from "./actions.ts";
import { outOfService } from "./nodes.ts";

const SESSION = 1;
const DRIVER = "csi.example.com";

const claimRef = (name: string) => objectRef("persistentvolumeclaims", "default", name);
const volumeRef = (name: string) => objectRef("persistentvolumes", "", name);
const reclaimPolicy = fc.constantFrom("Retain", "Delete");

const attachSettings = fc
  .record({
    unmountUs: fc.constantFrom(1_000_000, 3_000_000, 10_000_000, 40_000_000),
    attachUs: fc.constantFrom(100_000, 500_000, 2_000_000),
    detachUs: fc.constantFrom(100_000, 500_000, 2_000_000),
    attachlessDrivers: weighted<readonly string[]>([7, []], [1, [DRIVER]]),
  })
  .map((settings) => controllerSettings({ "persistentvolume-attach-detach": settings }));

function claimOf(name: string, spec: ManifestSpec): ManifestSpec {
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name, namespace: "default" }, spec };
}

function volumeOf(name: string, spec: ManifestSpec, metadata: ManifestSpec = {}): ManifestSpec {
  const csi = { driver: DRIVER, volumeHandle: name };
  return { apiVersion: "v1", kind: "PersistentVolume", metadata: { name, ...metadata }, spec: { ...spec, csi } };
}

function podWith(name: string, claimName: string, spec: ManifestSpec, image: string): ManifestSpec {
  return barePod({ name }, { ...spec, volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] }, image);
}

const seldom = <T>(value: Arbitrary<T>) => oneIn(6, value, undefined);

const POOL_CLAIMS = ["pooled-1", "pooled-2", "pooled-3", "pooled-4"];
const POOL_VOLUMES = ["pool-1", "pool-2", "pool-3", "pool-4", "pool-5", "pool-6"];

/**
 * Generators for the fields that claims and volumes have in common. They mostly give the usual values, so that several
 * volumes match a claim.
 */
const shared = {
  storageClassName: weighted([8, "static"], [1, "dynamic"], [1, "delayed"]),
  volumeMode: seldom(fc.constantFrom("Block", "Filesystem")),
};

const poolVolume = (name: string, claimRef: ManifestSpec | undefined, annotations: ManifestSpec = {}) =>
  fc
    .record({
      ...shared,
      capacity: fc.constantFrom("1Gi", "2Gi", "3Gi", "4Gi").map((storage) => ({ storage })),
      accessModes: weighted([6, ["ReadWriteOnce"]], [2, ["ReadWriteOnce", "ReadOnlyMany"]], [1, ["ReadOnlyMany"]]),
      persistentVolumeReclaimPolicy: reclaimPolicy,
      tier: fc.constantFrom("fast", "slow"),
    })
    .map(({ tier, ...spec }) => volumeOf(name, withoutNulls({ ...spec, claimRef }), { labels: { tier }, annotations }));

const poolClaim = (name: string, storageClassName = shared.storageClassName) =>
  fc
    .record({
      ...shared,
      storageClassName,
      resources: fc.constantFrom("1Gi", "1Gi", "2Gi", "4Gi").map((storage) => ({ requests: { storage } })),
      accessModes: weighted([5, ["ReadWriteOnce"]], [1, ["ReadOnlyMany"]]),
      selector: seldom(fc.constant({ matchLabels: { tier: "fast" } })),
      volumeName: seldom(fc.constantFrom(...POOL_VOLUMES)),
    })
    .map((spec) => claimOf(name, withoutNulls(spec)));

function creating(object: ManifestSpec): Action {
  return (atMs) => [kubectl.create(atMs, SESSION, [object])];
}

/** Adds an object to the run: from the start, or by a later operation if `isLate` is set. */
function arrival(context: FeatureContext, object: ManifestSpec, isLate: boolean): Arbitrary<ClusterPart> {
  if (!isLate) return fc.constant({ objects: [object] });
  return episodeStart(context, 3000, Math.floor(context.chaosMs / 2)).map((atMs) => ({
    workload: creating(object)(atMs),
  }));
}

/**
 * A volume is created, perhaps reserved for a claim. In a few cases it is later deleted, or gets another reclaim
 * policy.
 */
function volumeLife(context: FeatureContext, name: string, isLate: boolean): Arbitrary<ClusterPart> {
  const namespace = weighted([2, "default"], [1, "kube-public"]);
  const reserved = seldom(fc.record({ namespace, name: fc.constantFrom(...POOL_CLAIMS) }).map((ref) => ({ ...ref })));
  const change = fc.oneof(
    fc.constant(deleting(volumeRef(name))),
    reclaimPolicy.map((policy) => patching(volumeRef(name), { spec: { persistentVolumeReclaimPolicy: policy } })),
  );
  return joined([
    reserved.chain((claimRef) => poolVolume(name, claimRef)).chain((volume) => arrival(context, volume, isLate)),
    fc
      .tuple(seldom(change), episodeStart(context))
      .map(([act, atMs]) => ({ workload: inSession(SESSION, act?.(atMs) ?? []) })),
  ]);
}

/**
 * A volume is restored from a backup. It refers to its claim by UID, but that claim may have been bound to another
 * volume meanwhile.
 */
function restoredVolume(context: FeatureContext, claim: string): Arbitrary<ClusterPart> {
  const claimRef = { namespace: "default", name: claim, uid: `uidOf/persistentvolumeclaims/default/${claim}` };
  return fc
    .constantFrom({}, { [BOUND_BY_CONTROLLER_ANNOTATION]: "yes" }, { [PROVISIONED_BY_ANNOTATION]: DRIVER })
    .chain((annotations) => poolVolume("restored", claimRef, annotations))
    .chain((volume) => arrival(context, volume, true));
}

/** A claim is created. It may be deleted, and then recreated under the same name. */
function claimLife(context: FeatureContext, name: string): Arbitrary<ClusterPart> {
  const creation = poolClaim(name).map(creating);
  const removal = deleting(claimRef(name));
  const actions = fc
    .tuple(creation, creation, fc.integer({ min: 1, max: 3 }))
    .map(([first, second, steps]) => [first, removal, second].slice(0, steps));
  return sequence(episodeStart(context, context.chaosMs), SESSION, actions).map((workload) => ({ workload }));
}

/** A pod uses a claim: for a long time or until it completes, perhaps without the scheduler. Both are deleted. */
function usedClaim(context: FeatureContext, name: string): Arbitrary<ClusterPart> {
  return fc
    .record({
      atMs: episodeStart(context, 10_000),
      claim: poolClaim(name, weighted([3, "dynamic"], [2, "delayed"])),
      nodeName: fc.option(anyNode(context), { freq: 2 }),
      image: weighted<string>([1, IMAGES.v1], [3, IMAGES.job]),
      claimMs: fc.constantFrom(5, 2000, 2000, 5000),
      podMs: fc.constantFrom(1000, 7000, 7000, 7000),
    })
    .map(({ atMs, claim, nodeName, image, claimMs, podMs }) => ({
      workload: [
        kubectl.create(atMs, SESSION, [claim]),
        kubectl.create(atMs, SESSION, [
          podWith(name, name, { restartPolicy: "Never", ...(nodeName && { nodeName }) }, image),
        ]),
        kubectl.delete(atMs + claimMs, SESSION, claimRef(name)),
        kubectl.delete(Math.min(context.chaosMs, atMs + podMs), SESSION, podRef(name)),
      ],
    }));
}

function poolClass(context: FeatureContext, name: string, provisioner: string, volumeBindingMode: string) {
  return fc
    .tuple(reclaimPolicy, weighted([7, false], [1, true]))
    .chain(([policy, isLate]) =>
      arrival(context, storageClass(name, { provisioner, volumeBindingMode, reclaimPolicy: policy }), isLate),
    );
}

/** A node shuts down, and is deleted. Just before, it gets a pod whose disk is attached, but never mounted. */
function retiredNode({ graceMs }: FeatureContext, node: string, atMs: number): ClusterPart {
  const visitor = podWith("disk-user-3", "unmounted", { nodeName: node }, IMAGES.v1);
  return {
    objects: [claimOf("unmounted", claimSpec("shared-disk"))],
    faults: [outage("crash", { atMs }, node, 2 * graceMs)],
    workload: [
      kubectl.create(atMs + 100, SESSION, [visitor]),
      kubectl.delete(atMs + 3000, SESSION, nodeRef(node)),
      kubectl.delete(atMs + 3500, SESSION, podRef("disk-user-3"), { gracePeriodSeconds: 0 }),
    ],
  };
}

/**
 * Generates what happens to the node that has a disk attached, before its pod is deleted: nothing, a partition, or a
 * shutdown after which the node is declared out of service or deleted.
 */
function nodeLoss(context: FeatureContext, node: string, atMs: number): Arbitrary<ClusterPart> {
  return weighted<ClusterPart>(
    [3, {}],
    [3, { faults: [outage("partition", { atMs }, node, 2 * context.graceMs)] }],
    [1, outOfService(context, node, atMs, context.graceMs)],
    [3, retiredNode(context, node, atMs)],
  );
}

/** A pod has a disk, and a pod on another node wants it. The first one is deleted, mostly by force, or completes. */
function diskHandover(context: FeatureContext) {
  const [first, second] = ["disk-user-1", "disk-user-2"];
  const { cast, chaosMs, graceMs } = context;
  const { nodes } = cast;
  return fc.tuple(fc.nat(nodes.length - 1), episodeStart(context, 2 * graceMs, 7000)).chain(([at, atMs]) => {
    const user = (name: string, nodeName: string | undefined, image: string) =>
      podWith(
        name,
        "disk",
        withoutNulls({ nodeName, restartPolicy: "Never", terminationGracePeriodSeconds: 5 }),
        image,
      );
    return fc
      .record({
        loss: nodeLoss(context, nodes[at]!, atMs),
        isForced: weighted([3, true], [1, false]),
        image: weighted<string>([5, IMAGES.stubborn], [1, IMAGES.job]),
        next: weighted<string | undefined>([4, nodes[(at + 1) % nodes.length]], [1, undefined]),
        wantedMs: fc.constantFrom(-3000, -3000, 0, 1000),
      })
      .map(({ loss: { objects = [], faults = [], workload = [] }, isForced, image, next, wantedMs }): ClusterPart => {
        const deletedAt = atMs + (faults.length > 0 ? graceMs : 0);
        return {
          objects: [...objects, user(first, nodes[at], image)],
          faults,
          workload: [
            ...workload,
            kubectl.delete(deletedAt, SESSION, podRef(first), isForced ? { gracePeriodSeconds: 0 } : {}),
            kubectl.create(Math.max(0, deletedAt + wantedMs), SESSION, [user(second, next, IMAGES.v1)]),
            ...[first, second].map((name) => kubectl.delete(chaosMs, SESSION, podRef(name))),
          ],
        };
      });
  });
}

/** Features of claims, volumes and attachments. */
export const STORAGE_FEATURES: FeatureTable = {
  /** Volumes are disks, which a node has to attach before its pods can start. Pods are deleted, also by force. */
  disks: {
    kinds: ["StatefulSet"],
    weight: 2,
    forWorkload: ({ name, claims }, context) => {
      if (claims === "none") return null;
      const deletion = fc
        .tuple(fc.nat(1), fc.constantFrom({}, { gracePeriodSeconds: 0 }))
        .map(([ordinal, options]) => deleting(podRef(`${name}-${ordinal}`), options));
      return fc
        .tuple(attachSettings, timeline(context, SESSION, deletion, 2))
        .map(([system, workload]) => ({ csi: true, system, workload }));
    },
  },

  /** Claims and volumes of different sizes, modes, classes and labels come and go, and pods use some of them. */
  volumePool: {
    weight: 2.5,
    forCluster: (context) =>
      fc
        .constantFrom(NO_PROVISIONER, DRIVER)
        .chain((provisioner) =>
          joined([
            poolClass(context, "static", NO_PROVISIONER, "Immediate"),
            poolClass(context, "dynamic", DRIVER, "Immediate"),
            poolClass(context, "delayed", provisioner, "WaitForFirstConsumer"),
            ...POOL_VOLUMES.map((name, i) => volumeLife(context, name, i >= 4)),
            restoredVolume(context, POOL_CLAIMS[0]!),
            ...POOL_CLAIMS.map((name) => claimLife(context, name)),
            ...["used-1", "used-2"].map((name) => usedClaim(context, name)),
          ]),
        ),
  },

  /** A disk passes from one node to another. Its claim may be deleted under its pods, and created again. */
  sharedDisk: {
    weight: 2,
    forCluster: (context) => {
      const modes = weighted([3, "ReadWriteOnce"], [1, "ReadWriteMany"]);
      return fc.tuple(modes, reclaimPolicy, attachSettings).chain(([mode, policy, system]) => {
        const claim = claimOf("disk", { ...claimSpec("shared-disk"), accessModes: [mode] });
        const changes = seldom(
          timeline(context, SESSION, fc.constantFrom(deleting(claimRef("disk")), creating(claim)), 3),
        );
        return joined([
          fc.constant({
            objects: [storageClass("shared-disk", { provisioner: DRIVER, reclaimPolicy: policy }), claim],
          }),
          diskHandover(context),
          changes.map((workload = []) => ({ workload })),
        ]).map((part) => ({ ...part, system }));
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
        const claim = claimOf("by-hand", claimSpec("by-hand"));
        const ref = volumeRef("by-hand");
        const action = fc.constantFrom<Action>(
          creating(claim),
          creating(volume),
          deleting(claimRef("by-hand")),
          patching(ref, { spec: { claimRef: null } }),
          (atMs) => [kubectl.delete(atMs, SESSION, ref), release(atMs, SESSION, ref, VOLUME_PROTECTION_FINALIZER)],
        );
        return timeline(context, SESSION, action, 6).map((workload) => ({ objects: [volume, claim], workload }));
      }),
  },
};
