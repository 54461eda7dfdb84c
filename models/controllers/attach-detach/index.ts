/** Attaches volumes to the nodes of their pods (kubernetes pkg/controller/volume/attachdetach/reconciler/reconciler.go). */
import { emptyOrderedMap, type Micros, mapDelete, mapGet, mapSet, type OrderedMap } from "../../kernel/index.ts";
import type { ApiRequest, ApiResponse } from "../../machinery/api.ts";
import {
  ATTACHMENTS,
  attachmentName,
  attachmentOf,
  NO_ATTACHER,
  type VolumeAttachment,
} from "../../machinery/attachments.ts";
import { indexValues } from "../../machinery/client/indexers.ts";
import { informer } from "../../machinery/client/informer-spec.ts";
import { createRequest, deleteRequest, getRequest, patchRequest } from "../../machinery/client/requests.ts";
import type { InformerEvent } from "../../machinery/client/types.ts";
import { isConditionTrue } from "../../machinery/conditions.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from "../../machinery/kinds/index.ts";
import { keyFor } from "../../machinery/meta.ts";
import { isPodTerminal } from "../../machinery/pods.ts";
import { isAlreadyExists, isNotFound, isSuccess, objectOf } from "../../machinery/status.ts";
import { OUT_OF_SERVICE_TAINT } from "../../machinery/well-known.ts";
import { type Controller, type ControllerTurn, DONE, type Outcome } from "../controller.ts";
import { errorOf, retry } from "../shared/answers.ts";
import { note } from "./notes.ts";

export { NOTE_NAMES as ATTACH_DETACH_NOTES } from "./notes.ts";

/** The settings of the attach/detach controller. Values in brackets are those of the real controller. */
export interface AttachDetachConfig {
  /**
   * How long the controller waits for a node that is not ready to unmount a volume, before it detaches the volume by
   * force [ReconcilerMaxWaitForUnmountDuration, 6 min].
   */
  readonly unmountUs: Micros;
  /** How long the driver takes to attach a disk, and to detach it. */
  readonly attachUs: Micros;
  readonly detachUs: Micros;
  /** The CSI drivers whose CSIDriver has `attachRequired: false`. */
  readonly attachlessDrivers?: readonly string[];
}

/**
 * The event that a VolumeAttachment is waiting for, and since when: its driver attaching or detaching it, or its node
 * unmounting a volume that is no longer needed there.
 */
interface Wait {
  /**
   * The current phase of the attachment. `unmounted` means that its node was deleted, and the node's last status did
   * not list the volume as in use.
   */
  readonly phase: "attaching" | "unmounting" | "unmounted" | "detaching";
  readonly since: Micros;
}

/**
 * The state of the attach/detach controller: for each VolumeAttachment, by name, the phase that it is waiting in, such
 * as attaching or unmounting, and since when. A new leader starts with an empty map.
 */
type State = OrderedMap<Wait>;
type Turn = ControllerTurn<State, AttachDetachConfig>;

/**
 * The request that a sync is waiting for: the name of the node being read, the name of the VolumeAttachment being
 * created, or null for a change to an existing attachment.
 */
type Task = string | { readonly created: string } | null;

/**
 * How long the controller waits for its cache to show a VolumeAttachment that it has created. The real controller waits
 * two minutes before it retries, but that includes the work of the driver (csi_attacher.go,
 * waitForVolumeAttachmentWithLister).
 */
const RECHECK_US: Micros = 500_000;

/** The attach/detach controller. The keys in its work queue are the names of PersistentVolumes. */
export const attachDetach: Controller<State, Task, AttachDetachConfig> = {
  name: "persistentvolume-attach-detach",
  // By default, every node can use every volume at once.
  isDisabledByDefault: true,
  informers: [
    informer("persistentvolumes"),
    informer("persistentvolumeclaims"),
    informer("pods", ["byClaim"]),
    informer("nodes"),
    informer(ATTACHMENTS),
  ],
  workers: 10,
  defaults: { unmountUs: 360_000_000, attachUs: 5_000_000, detachUs: 5_000_000 },
  initial: emptyOrderedMap(),
  observe,
  sync: (turn, name) => sync(turn, name, null),
  answered(turn, name, task, response) {
    if (typeof task === "string") return nodeRead(turn, name, task, response);
    if (!isSuccess(response) && !isNotFound(response) && !isAlreadyExists(response)) return retry(errorOf(response));
    // An attachment that comes and goes while the watch is broken causes no event.
    const isUnseen = task !== null && turn.view(ATTACHMENTS).get("", task.created) === null;
    return isUnseen ? { kind: "after", us: RECHECK_US } : DONE;
  },
};

function observe(turn: Turn, { resource, type, key, object, old }: InformerEvent): void {
  switch (resource) {
    case "persistentvolumes":
      turn.enqueue(key);
      return;
    case "persistentvolumeclaims": {
      // A list may show another claim of this name.
      for (const claim of [object, old ?? object]) {
        const { volumeName = "" } = (claim as PersistentVolumeClaim).spec;
        if (volumeName !== "") turn.enqueue(volumeName);
      }
      return;
    }
    case "pods":
      for (const volume of volumesOf(turn, object as Pod)) turn.enqueue(volume);
      return;
    case "nodes":
      if (type === "updated" && !mayRelease(old as Node, object as Node)) return;
      for (const attachment of turn.view<VolumeAttachment>(ATTACHMENTS).list()) {
        if (attachment.spec.nodeName !== key) continue;
        turn.enqueue(attachment.spec.source.persistentVolumeName);
        noteLastStatus(turn, attachment, type === "deleted" ? (object as Node) : null);
      }
      return;
    case ATTACHMENTS:
      if (type === "deleted") turn.state = mapDelete(mapDelete(turn.state, key), lastStatusKey(key));
      turn.enqueue((object as VolumeAttachment).spec.source.persistentVolumeName);
  }
}

/**
 * Records whether a deleted node had unmounted an attachment's volume, according to the node's last status
 * (attach_detach_controller.go, nodeDelete).
 */
function noteLastStatus(turn: Turn, { metadata, spec }: VolumeAttachment, deleted: Node | null): void {
  const volume = turn.view<PersistentVolume>("persistentvolumes").get("", spec.source.persistentVolumeName);
  const key = lastStatusKey(metadata.name);
  const isUnmounted = deleted !== null && !isInUse(deleted, volume);
  turn.state = isUnmounted
    ? mapSet(turn.state, key, { phase: "unmounted", since: turn.now })
    : mapDelete(turn.state, key);
}

function lastStatusKey(attachment: string): string {
  return `${attachment}/node`;
}

function volumesOf(turn: Turn, pod: Pod): readonly string[] {
  const claims = turn.view<PersistentVolumeClaim>("persistentvolumeclaims");
  return indexValues("byClaim", pod).flatMap((key) => {
    const { volumeName = "" } = claims.byKey(key)?.spec ?? {};
    return volumeName === "" ? [] : [volumeName];
  });
}

/**
 * Detaches the volume from nodes that do not need it, and attaches it to a node that does. Makes one request at a time.
 *
 * @param unmountedAt a node that the API has just confirmed to have unmounted the volume, or null
 */
function sync(turn: Turn, name: string, unmountedAt: string | null): Outcome<Task> {
  const volume = turn.view<PersistentVolume>("persistentvolumes").get("", name);
  const attachments = turn
    .view<VolumeAttachment>(ATTACHMENTS)
    .list()
    // Attachments that somebody else has made are not the controller's business.
    .filter(
      ({ metadata, spec }) =>
        spec.source.persistentVolumeName === name && metadata.name === attachmentName(name, spec.nodeName),
    );
  const wanted = volume === null ? [] : nodesOf(turn, volume);
  for (const attachment of attachments) {
    const others = attachments.filter((one) => one !== attachment && one.status?.attached === true);
    // The driver attaches no disk that another node has.
    const isTaken = volume !== null && others.length > 0 && !isShared(turn, volume);
    const request = nextRequest(turn, volume, attachment, wanted.includes(attachment.spec.nodeName), isTaken);
    if (request === null) continue;
    const { nodeName } = attachment.spec;
    if (request.verb === "delete" && nodeName !== unmountedAt && seemsUnmounted(turn, volume, nodeName))
      return { kind: "call", request: getRequest("nodes", "", nodeName), task: nodeName };
    return { kind: "call", request, task: null };
  }
  const attached = attachments.map(({ spec }) => spec.nodeName);
  const next = wanted.find((node) => !attached.includes(node));
  if (volume === null || next === undefined) return DONE;
  if (attached.length > 0 && !isShared(turn, volume)) {
    turn.note(note.multiAttach);
    return DONE;
  }
  const attachment = attachmentOf(name, next, attacherOf(turn, volume));
  return { kind: "call", request: createRequest(attachment), task: { created: attachment.metadata.name } };
}

/**
 * Whether the cached node reports that it has unmounted a volume, so that the detach is not a forced one and must be
 * confirmed with the API first.
 */
function seemsUnmounted(turn: Turn, volume: PersistentVolume | null, nodeName: string): boolean {
  const node = turn.view<Node>("nodes").get("", nodeName);
  return node !== null && !isOutOfService(node) && !isInUse(node, volume);
}

/**
 * Handles the live read of a node before a volume is detached from it, and retries later if the node still uses the
 * volume. The cache alone is not trusted for this (operation_generator.go, verifyVolumeIsSafeToDetach).
 */
function nodeRead(turn: Turn, name: string, nodeName: string, response: ApiResponse | null): Outcome<Task> {
  const node = objectOf<Node>(response);
  if (node === null && !isNotFound(response)) return retry(errorOf(response));
  const volume = turn.view<PersistentVolume>("persistentvolumes").get("", name);
  return node !== null && isInUse(node, volume) ? retry("the volume is still in use") : sync(turn, name, nodeName);
}

/**
 * Returns the next request for a VolumeAttachment: mark it attached, delete it to start detaching, or remove its
 * finalizer once the driver has detached it. Returns null if there is nothing to do yet.
 */
function nextRequest(
  turn: Turn,
  volume: PersistentVolume | null,
  attachment: VolumeAttachment,
  isWanted: boolean,
  isTaken: boolean,
): ApiRequest | null {
  const { metadata, spec, status } = attachment;
  const { attachUs, detachUs } = turn.config;
  const driverUs = spec.attacher === NO_ATTACHER ? 0 : 1;
  if (metadata.deletionTimestamp !== undefined) {
    if (!hasLasted(turn, attachment, "detaching", driverUs * detachUs)) return null;
    turn.note(note.detached);
    return patchRequest(ATTACHMENTS, "", metadata.name, { metadata: { finalizers: null } }, { type: "merge" });
  }
  if (!isWanted) return mayDetach(turn, volume, attachment) ? deleteRequest(ATTACHMENTS, "", metadata.name) : null;
  if (status?.attached === true) {
    turn.state = mapDelete(turn.state, metadata.name);
    return null;
  }
  if (isTaken || !hasLasted(turn, attachment, "attaching", driverUs * attachUs)) return null;
  turn.note(note.attached);
  const options = { type: "merge", subresource: "status" } as const;
  return patchRequest(ATTACHMENTS, "", metadata.name, { status: { attached: true } }, options);
}

/**
 * Whether an attachment has been in `phase` for at least `us`. If not, requeues its volume for the time when it will
 * have been.
 */
function hasLasted(
  turn: Turn,
  { metadata: { name }, spec }: VolumeAttachment,
  phase: Wait["phase"],
  us: Micros,
): boolean {
  const known = mapGet(turn.state, name);
  const wait = known?.phase === phase ? known : { phase, since: turn.now };
  if (wait !== known) turn.state = mapSet(turn.state, name, wait);
  const left = wait.since + us - turn.now;
  if (left > 0) turn.enqueueAfter(spec.source.persistentVolumeName, left);
  return left <= 0;
}

/**
 * The nodes with pods that use a volume. A pod that is being deleted counts until its containers are known to have ended, so
 * that a lost node keeps the volume until its pods are removed (volume/util, DetermineVolumeAction; IsPodTerminated).
 */
function nodesOf(turn: Turn, { metadata, spec: { claimRef } }: PersistentVolume): readonly string[] {
  if (claimRef?.name === undefined) return [];
  const key = keyFor(claimRef.namespace ?? "", claimRef.name);
  // A released volume still names its claim, and a new claim may have that name (attachdetach/util, CreateVolumeSpec).
  const claim = turn.view<PersistentVolumeClaim>("persistentvolumeclaims").byKey(key);
  if (claim === null || claim.metadata.uid !== claimRef.uid || claim.spec.volumeName !== metadata.name) return [];
  const pods = turn.view<Pod>("pods").byIndex("byClaim", key);
  const nodes = pods.filter((pod) => !hasEnded(pod)).map(({ spec }) => spec.nodeName ?? "");
  return [...new Set(nodes.filter((node) => node !== ""))].sort();
}

function hasEnded(pod: Pod): boolean {
  if (isPodTerminal(pod)) return true;
  const statuses = pod.status?.containerStatuses ?? [];
  const isRunning = ({ state }: (typeof statuses)[number]) =>
    state !== undefined && state.terminated === undefined && state.waiting === undefined;
  return pod.metadata.deletionTimestamp !== undefined && !statuses.some(isRunning);
}

/** The volume sources besides CSI that need attaching. Those of cloud providers are migrated to their CSI drivers. */
const ATTACHED_SOURCES = [
  "iscsi",
  "fc",
  "awsElasticBlockStore",
  "gcePersistentDisk",
  "azureDisk",
  "cinder",
  "vsphereVolume",
];

/**
 * Returns the name of the driver that attaches a volume, or `NO_ATTACHER` if the volume needs no attaching
 * (pkg/volume/csi/csi_plugin.go, CanAttach).
 */
function attacherOf({ config }: Turn, { spec }: PersistentVolume): string {
  const { driver } = (spec as { readonly csi?: { readonly driver?: string } }).csi ?? {};
  if (driver !== undefined) return config.attachlessDrivers?.includes(driver) ? NO_ATTACHER : driver;
  return ATTACHED_SOURCES.find((source) => source in spec) ?? NO_ATTACHER;
}

/**
 * Whether several nodes may use the volume at once (volume/util, IsMultiAttachAllowed). Only volumes that a driver
 * attaches can be limited to one node.
 */
function isShared(turn: Turn, volume: PersistentVolume): boolean {
  if (attacherOf(turn, volume) === NO_ATTACHER) return true;
  const { spec } = volume;
  return (spec.accessModes ?? []).some((mode) => mode === "ReadWriteMany" || mode === "ReadOnlyMany");
}

/**
 * Whether a volume may be detached from its node (reconcile). Normally the node must first report that it has unmounted
 * the volume. A node that is not ready is force-detached after six minutes, or immediately if it has the out-of-service
 * taint.
 */
function mayDetach(turn: Turn, volume: PersistentVolume | null, attachment: VolumeAttachment): boolean {
  const node = turn.view<Node>("nodes").get("", attachment.spec.nodeName);
  if (node !== null && isOutOfService(node)) {
    turn.note(note.outOfService);
    return true;
  }
  const isExpired = hasLasted(turn, attachment, "unmounting", turn.config.unmountUs);
  if (node === null && mapGet(turn.state, lastStatusKey(attachment.metadata.name)) !== undefined) return true;
  if (node !== null && !isInUse(node, volume)) return true;
  if (isExpired && (node === null || !isReady(node))) {
    turn.note(note.forced);
    return true;
  }
  turn.note(note.stillMounted);
  return false;
}

function isInUse({ status }: Node, volume: PersistentVolume | null): boolean {
  const { namespace = "", name = "" } = volume?.spec.claimRef ?? {};
  return status?.volumesInUse?.includes(keyFor(namespace, name)) === true;
}

function isOutOfService({ spec }: Node): boolean {
  return spec?.taints?.some(({ key }) => key === OUT_OF_SERVICE_TAINT) === true;
}

function isReady({ status }: Node): boolean {
  return isConditionTrue(status?.conditions, "Ready");
}

/**
 * Whether an update of a node may allow a volume to be detached: its readiness, its out-of-service taint or its volumes
 * in use changed.
 */
function mayRelease(old: Node, node: Node): boolean {
  if (isReady(old) !== isReady(node) || isOutOfService(old) !== isOutOfService(node)) return true;
  return !deepEqual(old.status?.volumesInUse ?? [], node.status?.volumesInUse ?? []);
}
