/** Inputs for the controllers of storage: the volume binder and attach-detach. */
import { attachmentOf, NO_ATTACHER } from "../../../../models/machinery/attachments.ts";
import * as keys from "../../../../models/machinery/well-known.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { stubUid } from "../../cluster/system/stub-api.ts";
import { listOf } from "../shared/draws.ts";
import { objectRef, podRef } from "../shared/episode.ts";
import { deleting, patching, reporting } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { storageClass } from "../shared/workloads.ts";
import { changes } from "./changes.ts";
import { ago, type Component, controlledBy, ofKind, oneOf, withProbability } from "./component.ts";
import { anyNode, nodeChange, nodeOf, nodeState } from "./nodes.ts";
import { somePods } from "./pods.ts";

const DRIVER = "disk.example.com";
const DELETED = { deletionTimestamp: ago(5), deletionGracePeriodSeconds: 0 };

/** A claim has the name that the ephemeral volume `data` of the pod with its number would give it. */
const claimName = (number: number) => `web-${number}-data`;
const claimRef = (number: number) => objectRef("persistentvolumeclaims", "default", claimName(number));
const volumeRef = (number: number) => objectRef("persistentvolumes", "", `volume-${number}`);
const anyPod = fc.constantFrom(...[1, 2].map((number) => podRef(`web-${number}`)));

function claimOf(number: number, ...parts: readonly object[]): ManifestSpec {
  return parts.reduce<ManifestSpec>(overlay, {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: claimName(number), finalizers: [keys.CLAIM_PROTECTION_FINALIZER] },
    spec: { resources: { requests: { storage: "1Gi" } } },
    status: { phase: "Pending" },
  });
}

function volumeOf(number: number, ...parts: readonly object[]): ManifestSpec {
  const name = `volume-${number}`;
  return parts.reduce<ManifestSpec>(overlay, {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name, finalizers: [keys.VOLUME_PROTECTION_FINALIZER] },
    spec: { capacity: { storage: "1Gi" }, csi: { driver: DRIVER, volumeHandle: name } },
    status: { phase: "Available" },
  });
}

/** The part of a volume that refers to a claim. An empty `uid` only reserves the volume. */
function referringTo(number: number, phase: string, uid = stubUid("PersistentVolumeClaim", claimName(number))) {
  const reference = { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace: "default", name: claimName(number) };
  return { spec: { claimRef: { ...reference, ...(uid !== "" && { uid }) } }, status: { phase } };
}

const annotated = (key: string, value = "yes") => ({ metadata: { annotations: { [key]: value } } });

/** The part of a claim that the binder has bound. */
function boundTo(number: number, phase = "Bound") {
  return { ...annotated(keys.BIND_COMPLETED_ANNOTATION), spec: { volumeName: `volume-${number}` }, status: { phase } };
}

const using = (number: number) => ({
  spec: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: claimName(number) } }] },
});

const EPHEMERAL = {
  volumeClaimTemplate: { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } },
};

/** Generates the volume of a pod: a claim by name, or the pod's own one. */
const usage = weighted<object>(
  [7, using(1)],
  [1, using(2)],
  [2, { spec: { volumes: [{ name: "data", ephemeral: EPHEMERAL }] } }],
);

const OF_POD = { metadata: controlledBy("Pod", "web-1", "v1") };

const accessModes = weighted(
  [6, ["ReadWriteOnce"]],
  [2, ["ReadWriteOnce", "ReadOnlyMany"]],
  [1, ["ReadWriteMany"]],
  [1, ["ReadWriteOncePod"]],
);
const size = fc.constantFrom("1Gi", "1024Mi", "1500M", "2Gi");

/** Generates the fields in which a volume must suit a claim. */
const kindOfStorage = fc
  .tuple(accessModes, weighted([7, "fast"], [1, "slow"], [1, ""]), weighted([9, "Filesystem"], [1, "Block"]))
  .map(([accessModes, storageClassName, volumeMode]) => ({ spec: { accessModes, storageClassName, volumeMode } }));

const claimParts = fc.tuple(
  kindOfStorage,
  weighted([3, "1Gi"], [1, "1500M"], [1, "2Gi"]).map((storage) => ({ spec: { resources: { requests: { storage } } } })),
  weighted<object>(
    [12, {}],
    [2, { spec: { selector: { matchLabels: { tier: "a" } } } }],
    [2, annotated(keys.SELECTED_NODE_ANNOTATION, "node-1")],
    [3, { spec: { volumeName: "volume-1" } }],
    [3, boundTo(1)],
    [1, boundTo(2, "Pending")],
    [1, boundTo(2, "Lost")],
  ),
  withProbability(0.2, oneOf({ metadata: DELETED })),
  withProbability(0.3, oneOf(OF_POD)),
);

const volumeParts = fc.tuple(
  kindOfStorage,
  fc.tuple(size, fc.constantFrom("Retain", "Delete"), fc.constantFrom("a", "b")).map(([storage, policy, tier]) => ({
    metadata: { labels: { tier } },
    spec: { capacity: { storage }, persistentVolumeReclaimPolicy: policy },
  })),
  weighted<object>(
    [14, {}],
    [1, { status: { phase: "Pending" } }],
    [1, { status: { phase: "Released" } }],
    [2, referringTo(1, "Available", "")],
    [1, referringTo(1, "Available")],
    [2, referringTo(1, "Bound")],
    [2, { ...referringTo(1, "Bound"), ...annotated(keys.BOUND_BY_CONTROLLER_ANNOTATION) }],
    [1, { ...referringTo(1, "Bound"), ...annotated(keys.PROVISIONED_BY_ANNOTATION, DRIVER) }],
    [1, referringTo(2, "Bound")],
    [1, referringTo(1, "Bound", "earlier-claim")],
    [1, referringTo(1, "Released", "earlier-claim")],
  ),
  withProbability(0.08, oneOf({ metadata: DELETED })),
);

const anyClass: Arbitrary<ManifestSpec> = fc
  .tuple(
    fc.constantFrom(DRIVER, keys.NO_PROVISIONER),
    weighted([3, "Immediate"], [1, "WaitForFirstConsumer"]),
    fc.constantFrom("Retain", "Delete"),
  )
  .map(([provisioner, volumeBindingMode, reclaimPolicy]) =>
    storageClass("fast", { provisioner, volumeBindingMode, reclaimPolicy }),
  );

/** Claims and volumes in every stage of their binding, with a storage class and perhaps a pod. */
export const VOLUME_BINDER: Component = {
  subject: ofKind("PersistentVolumeClaim"),
  durationMs: 4100,
  inputs: fc
    .record({
      claims: listOf(claimParts, 1, 2),
      volumes: listOf(volumeParts, 0, 3),
      others: fc.tuple(anyClass, somePods("web", 1, usage)),
      workload: changes(
        fc.constantFrom(
          deleting(claimRef(1)),
          deleting(claimRef(1)),
          deleting(volumeRef(1)),
          deleting(podRef("web-1"), { gracePeriodSeconds: 0 }),
          reporting(podRef("web-1"), { phase: "Succeeded" }),
          patching(volumeRef(1), { spec: { claimRef: null } }),
          patching(volumeRef(1), { spec: { persistentVolumeReclaimPolicy: "Delete" } }),
        ),
        2,
      ),
    })
    .map(({ claims, volumes, others: [drawnClass, pods], workload }) => ({
      objects: [
        drawnClass,
        ...claims.map((parts, i) => claimOf(i + 1, ...parts)),
        ...volumes.map((parts, i) => volumeOf(i + 1, ...parts)),
        ...pods,
      ],
      workload,
    })),
};

const IN_USE = [`default/${claimName(1)}`];

const user = fc
  .tuple(usage, weighted<object>([4, { running: {} }], [1, { waiting: {} }], [1, { terminated: { exitCode: 1 } }]))
  .map(([part, state]) => ({
    ...part,
    status: { containerStatuses: [{ name: "main", state, ...(!("running" in state) && { ready: false }) }] },
  }));

/** Generates the state of an attachment, or null for none. */
const attachment = weighted<object | null>(
  [5, null],
  [4, { status: { attached: true } }],
  [1, { status: { attached: false } }],
  [1, { metadata: DELETED, status: { attached: true } }],
);

/** A volume with pods on two nodes. The nodes may have it attached or mounted, and may be unhealthy or gone. */
export const ATTACH_DETACH: Component = {
  weight: 1,
  subject: ofKind("PersistentVolume"),
  durationMs: 8100,
  inputs: fc
    .record({
      accessModes,
      isAttachless: weighted([7, false], [1, true]),
      binding: weighted<object>([11, referringTo(1, "Bound")], [1, referringTo(1, "Released", "earlier-claim")]),
      nodes: listOf(fc.tuple(nodeState, fc.constantFrom([], IN_USE)), 1, 2),
      attachments: fc.tuple(attachment, attachment),
      pods: somePods("web", 3, user),
      workload: changes(
        fc.oneof(
          nodeChange,
          anyNode.map((node) => reporting(node, { volumesInUse: null })),
          fc.tuple(anyPod, oneOf({}, { gracePeriodSeconds: 0 })).map(([pod, options]) => deleting(pod, options)),
          anyPod.map((pod) => reporting(pod, { phase: "Failed" })),
        ),
        2,
      ),
    })
    .map(({ accessModes, isAttachless, binding, nodes, attachments, pods, workload }) => {
      const isShared = isAttachless || accessModes.some((mode) => mode.endsWith("Many"));
      const found = attachments.flatMap((part, i) => {
        const plain = attachmentOf("volume-1", `node-${i + 1}`, isAttachless ? NO_ATTACHER : DRIVER);
        // An attachment without a driver has no finalizer, so its deletion ends at once.
        return part === null || (isAttachless && "metadata" in part) ? [] : [overlay<ManifestSpec>({ ...plain }, part)];
      });
      return {
        objects: [
          volumeOf(1, { spec: { accessModes } }, binding),
          claimOf(1, { spec: { accessModes } }, boundTo(1), OF_POD),
          ...nodes.map(([state, volumesInUse], i) => nodeOf(i, overlay(state, { status: { volumesInUse } }))),
          ...(isShared ? found : found.slice(0, 1)),
          ...pods,
        ],
        workload,
        settings: {
          unmountUs: 2_000_000,
          attachUs: 200_000,
          detachUs: 200_000,
          attachlessDrivers: isAttachless ? [DRIVER] : [],
        },
      };
    }),
};
