import type { Micros } from "../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import { ATTACHMENTS, NO_ATTACHER, type VolumeAttachment } from "../../../models/machinery/attachments.ts";
import type {
  PersistentVolumeClaim as Claim,
  Node,
  Pod,
  Uid,
  PersistentVolume as Volume,
} from "../../../models/machinery/kinds/index.ts";
import { isNotFound } from "../../../models/machinery/status.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isDeleting, isTerminal, uidOf } from "../../cluster/objects.ts";
import { isOutOfService } from "../../cluster/tolerations.ts";
import type { View } from "../../cluster/view.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { eachSession } from "../../controllers/leaders.ts";
import type { Sync } from "../../controllers/sync.ts";
import { type ExpectedAction, expectInTime } from "./expected-actions.ts";
import { readinessOf } from "./node-health.ts";
import { CLAIMS, claimKeyOf, claimUidOf, scheduledUsers, VOLUMES } from "./storage.ts";

const CONTROLLER = "persistentvolume-attach-detach";
const RESOURCES = [ATTACHMENTS, CLAIMS, VOLUMES, "pods", "nodes"];

export const attachmentsFollowPods: ClusterProperty = {
  id: "workloads/lifecycle/attachments-follow-pods",
  kind: "always",
  components: ["persistentvolume-attach-detach"],
  summary:
    "A volume is attached to exactly the nodes whose pods use it. It is detached when it is unmounted, and by force only from a node that is out of service, or unhealthy after the wait.",
  source:
    "kubernetes concepts, Node Shutdowns, Forced storage detach on timeout; pkg/controller/volume/attachdetach/reconciler/reconciler.go, reconcile",
  monitor: eachSession((session) => {
    if (session.controller(CONTROLLER) === undefined) return;
    /** For each attachment, the earliest time since which no pod may have needed it. */
    const unneededSince = new Map<Uid, Micros>();
    const deletedNodes = new Map<string, readonly Node[]>();
    /** The attachments whose node was deleted while it did not have their volume mounted. */
    const abandoned = new Set<Uid>();
    session.onSeen<Node>("nodes", (name, before, after) => {
      if (before !== undefined && after !== undefined) return;
      // Also consider the node's last stored version, because one batch of events may contain both its last status and
      // its deletion.
      const last = session.ledger.lastChanges("nodes").get(name)?.before as Node | null | undefined;
      const versions = after === undefined ? [before!, ...(last ? [last] : [])] : [];
      deletedNodes.set(name, versions);
      const isSure = last && before && uidOf(last) === uidOf(before) && session.controller(CONTROLLER)!.hasStarted;
      for (const attachment of session.view.all<VolumeAttachment>(ATTACHMENTS)) {
        const { nodeName, source } = attachment.spec;
        if (nodeName !== name) continue;
        const isUnmounted =
          isSure && !versions.some((node) => hasMounted(session.view, node, source.persistentVolumeName));
        if (isUnmounted) abandoned.add(uidOf(attachment));
        else abandoned.delete(uidOf(attachment));
      }
    });
    let changes = 0;
    let lookedAt = 0;
    for (const resource of [ATTACHMENTS, CLAIMS, VOLUMES, "pods"])
      session.onSeen(resource, () => {
        changes++;
      });
    session.onStep(() => {
      if (changes === lookedAt) return;
      lookedAt = changes;
      for (const attachment of session.view.all<VolumeAttachment>(ATTACHMENTS)) {
        const uid = uidOf(attachment);
        if (!isNeeded(session.view, attachment)) unneededSince.set(uid, unneededSince.get(uid) ?? session.nowUs);
        else if (attachment.status?.attached === true && session.isIdle(CONTROLLER)) unneededSince.delete(uid);
      }
    });
    session.checkRequests(
      CONTROLLER,
      (request, sync) =>
        whyWrong(session, request, unneededSince, deletedNodes) ??
        whyUnverified(session, request, sync) ??
        wrongAttacher(session, request),
    );
    expectInTime(session, CONTROLLER, RESOURCES, () => expectedActionsOf(session, changes, abandoned));
  }),
};

const unmountUsOf = (session: LeaderSession) => session.setting(CONTROLLER, "unmountUs", 360_000_000);

/** The nodes with pods that use a volume. A pod that is being deleted counts until its containers have ended. */
function nodesUsing(view: View, volume: Volume | undefined): readonly string[] {
  const claim = volume && view.get<Claim>(CLAIMS, claimKeyOf(volume));
  if (claim === undefined || uidOf(claim) !== claimUidOf(volume!) || claim.spec.volumeName !== volume!.metadata.name)
    return [];
  const runs = ({ status }: Pod) =>
    status?.containerStatuses?.some(({ state }) => state?.running !== undefined) === true;
  const users = scheduledUsers(view.all<Pod>("pods"), claim);
  return users.filter((pod) => !isTerminal(pod) && (!isDeleting(pod) || runs(pod))).map(({ spec }) => spec.nodeName!);
}

function isNeeded(view: View, { spec }: VolumeAttachment): boolean {
  return nodesUsing(view, view.get<Volume>(VOLUMES, spec.source.persistentVolumeName)).includes(spec.nodeName);
}

function attachmentsOf(view: View, volume: string): readonly VolumeAttachment[] {
  return view.all<VolumeAttachment>(ATTACHMENTS).filter(({ spec }) => spec.source.persistentVolumeName === volume);
}

/** Whether a driver has attached a volume that only one node may have. */
function isExclusive({ spec }: Volume, attachments: readonly VolumeAttachment[]): boolean {
  const isAttached = attachments.some(({ spec: { attacher } }) => attacher !== NO_ATTACHER);
  return isAttached && !spec.accessModes?.some((mode) => mode.endsWith("Many"));
}

function hasMounted(view: View, node: Node, name: string): boolean {
  const volume = view.get<Volume>(VOLUMES, name);
  return volume !== undefined && node.status?.volumesInUse?.includes(claimKeyOf(volume)) === true;
}

/**
 * Returns how long the attach-detach controller must wait before it detaches a volume that no pod needs: not at all if
 * it is unmounted or the node is out of service, forever while a ready node has it mounted, and otherwise until the
 * unmount timeout.
 */
function detachWaitOf(session: LeaderSession, { spec }: VolumeAttachment): Micros {
  const node = session.view.get<Node>("nodes", spec.nodeName);
  if (node === undefined) return unmountUsOf(session);
  if (!hasMounted(session.view, node, spec.source.persistentVolumeName) || isOutOfService(node)) return 0;
  return readinessOf(node) === "True" ? Number.POSITIVE_INFINITY : unmountUsOf(session);
}

function whyWrong(
  session: LeaderSession,
  request: ApiRequest,
  unneededSince: ReadonlyMap<Uid, Micros>,
  deletedNodes: ReadonlyMap<string, readonly Node[]>,
): string | null {
  const { view } = session;
  if (request.verb === "create") {
    const attachment = request.object as VolumeAttachment;
    const { nodeName, source } = attachment.spec;
    const attaches = `attaches volume ${source.persistentVolumeName} to ${nodeName}`;
    if (!isNeeded(view, attachment)) return `${attaches}, where no pod uses it`;
    const other = attachmentsOf(view, source.persistentVolumeName).find(({ spec }) => spec.nodeName !== nodeName);
    const isTaken =
      other !== undefined && isExclusive(view.get<Volume>(VOLUMES, source.persistentVolumeName)!, [other]);
    return isTaken ? `${attaches}, although ${other.spec.nodeName} has it` : null;
  }
  const attachment = request.verb === "delete" ? view.get<VolumeAttachment>(ATTACHMENTS, request.name) : undefined;
  if (attachment === undefined) return null;
  const detaches = `detaches volume ${attachment.spec.source.persistentVolumeName} from ${attachment.spec.nodeName}`;
  if (isNeeded(view, attachment)) return `${detaches}, where a pod uses it`;
  // The last status of a deleted node counts.
  const { nodeName, source } = attachment.spec;
  const last = view.get<Node>("nodes", nodeName) === undefined ? deletedNodes.get(nodeName) : undefined;
  if (last?.some((node) => !hasMounted(view, node, source.persistentVolumeName))) return null;
  const waitedUs = session.nowUs - (unneededSince.get(uidOf(attachment)) ?? session.nowUs);
  if (waitedUs >= detachWaitOf(session, attachment)) return null;
  return `${detaches}, which may still have it mounted, ${Math.round(waitedUs / 1_000)} ms after its last use`;
}

/**
 * Describes a new VolumeAttachment with the wrong attacher, or returns null. A CSI volume is attached by its driver,
 * unless that driver needs no attachment (pkg/volume/csi/csi_plugin.go, CanAttach).
 */
function wrongAttacher(session: LeaderSession, request: ApiRequest): string | null {
  if (request.verb !== "create") return null;
  const { attacher, source } = (request.object as VolumeAttachment).spec;
  const { spec } = session.view.get<Volume>(VOLUMES, source.persistentVolumeName) ?? {};
  const driver = (spec as { readonly csi?: { readonly driver?: string } } | undefined)?.csi?.driver;
  if (driver === undefined) return null;
  const isAttachless = session.setting<readonly string[]>(CONTROLLER, "attachlessDrivers", []).includes(driver);
  if (attacher === (isAttachless ? NO_ATTACHER : driver)) return null;
  return `names ${attacher} as the attacher of volume ${source.persistentVolumeName}`;
}

/**
 * Describes a detachment that the controller has not verified, or returns null. If its cache says that the volume is
 * unmounted, it must confirm that by reading the Node from the API (verifyVolumeIsSafeToDetach).
 */
function whyUnverified({ view }: LeaderSession, request: ApiRequest, sync: Sync): string | null {
  const attachment = request.verb === "delete" ? view.get<VolumeAttachment>(ATTACHMENTS, request.name) : undefined;
  if (attachment === undefined) return null;
  const { nodeName, source } = attachment.spec;
  const name = source.persistentVolumeName;
  const cached = view.get<Node>("nodes", nodeName);
  const live = sync.told<Node>("nodes", nodeName);
  if (cached === undefined || isOutOfService(cached) || hasMounted(view, cached, name)) return null;
  const isConfirmed = live ? !hasMounted(view, live, name) : isNotFound(sync.answerTo("get", "nodes", nodeName));
  return isConfirmed ? null : `detaches volume ${name} from ${nodeName} before the API says that it is unmounted`;
}

/**
 * Yields the actions that are expected of the attach-detach controller.
 *
 * @param version counts the changes that the informers have shown. Any pod may need a volume for a moment, and the
 *   controller's wait then begins again.
 */
function* expectedActionsOf(
  session: LeaderSession,
  version: number,
  abandoned: ReadonlySet<Uid>,
): Iterable<ExpectedAction> {
  const { view } = session;
  for (const attachment of view.all<VolumeAttachment>(ATTACHMENTS)) {
    const { attacher, nodeName, source } = attachment.spec;
    const name = source.persistentVolumeName;
    const driverUs = (setting: string) =>
      attacher === NO_ATTACHER ? 0 : session.setting(CONTROLLER, setting, 5_000_000);
    const what = `detached volume ${name} from ${nodeName}`;
    if (isDeleting(attachment)) yield { what, version, withinUs: driverUs("detachUs") };
    else if (!isNeeded(view, attachment)) {
      const withinUs = abandoned.has(uidOf(attachment)) ? 0 : detachWaitOf(session, attachment);
      yield withinUs === 0 ? { what } : { what, version, withinUs };
    } else if (attachment.status?.attached !== true && attachmentsOf(view, name).length === 1)
      yield { what: `finished attaching volume ${name} to ${nodeName}`, version, withinUs: driverUs("attachUs") };
  }
  for (const volume of view.all<Volume>(VOLUMES)) {
    const attached = attachmentsOf(view, volume.metadata.name).map(({ spec }) => spec.nodeName);
    const node = nodesUsing(view, volume).find((one) => !attached.includes(one));
    if (
      node !== undefined &&
      (attached.length === 0 || !isExclusive(volume, attachmentsOf(view, volume.metadata.name)))
    )
      yield { what: `attached volume ${volume.metadata.name} to ${node}` };
  }
}
