import type { Micros } from "../../models/kernel/index.ts";
import { ATTACHMENTS, NO_ATTACHER, type VolumeAttachment } from "../../models/machinery/attachments.ts";
import type { Node, PersistentVolume, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isTrue, joinKey } from "../cluster/objects.ts";
import { runningLedgerOf } from "../cluster/running.ts";
import { isOutOfService } from "../cluster/tolerations.ts";
import { eachSession } from "../controllers/leaders.ts";
import type { Sync } from "../controllers/sync.ts";

/**
 * How stale the attach-detach controller's view of a node may be. For this long after a node was last unhealthy, the
 * controller may still detach its volumes by force.
 */
const KNOWN_US: Micros = 30_000_000;

/**
 * Checks that a volume is not detached from a node while containers there use it. Volumes of nodes that are not ready,
 * or out of service, may be detached by force.
 *
 * A container does not count if it starts after the attach-detach controller has read the Node. The real controller
 * prevents that by first removing the volume from the node's `volumesAttached`, which is not modelled.
 */
export const disksStayWhileUsed: ClusterProperty = {
  id: "node/disks-stay-while-used",
  kind: "always",
  components: "cluster",
  summary: "A disk is not detached from a ready node while containers there use it.",
  source: "kubernetes pkg/volume/util/operationexecutor/operation_generator.go, verifyVolumeIsSafeToDetach",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const running = runningLedgerOf(context);
    /** The claims of each pod that has had a node, because containers may outlive their pod. */
    const claims = new Map<Uid, readonly string[]>();
    /** When each node was last not ready, or out of service. */
    const unhealthyAt = new Map<string, Micros>();
    ledger.on<Pod>("pods", ({ after }) => {
      const { namespace, uid = "" } = after?.metadata ?? {};
      const own = (after?.spec.volumes ?? []).flatMap(({ persistentVolumeClaim: claim }) =>
        claim === undefined ? [] : [joinKey(namespace, claim.claimName)],
      );
      if (own.length > 0) claims.set(uid, own);
    });
    ledger.on<Node>("nodes", ({ key, before, after, atUs }) => {
      if ([before, after].some((node) => node === null || !mustBeAsked(node))) unhealthyAt.set(key, atUs);
    });
    const runningOn = (nodeName: string) => {
      const runtime = context.processes.find(({ config }) => config.kind === "runtime" && config.node === nodeName);
      return runtime === undefined ? [] : running.on(runtime).map(({ container }) => container);
    };
    /**
     * For each VolumeAttachment, the pods that were running on its node when the controller read that Node, before it
     * first deleted the attachment.
     */
    const ranBefore = new Map<Uid, readonly Uid[]>();
    const asking = eachSession((session) => {
      const ran = new WeakMap<Sync, readonly Uid[]>();
      session.checkRequests("persistentvolume-attach-detach", (request, sync) => {
        if (request.verb === "get")
          ran.set(
            sync,
            runningOn(request.name).map(({ podUid }) => podUid),
          );
        const uid = request.verb === "delete" ? session.view.get(ATTACHMENTS, request.name)?.metadata.uid : undefined;
        if (uid !== undefined && ran.has(sync) && !ranBefore.has(uid)) ranBefore.set(uid, ran.get(sync)!);
        return null;
      });
    });
    ledger.on<VolumeAttachment>(ATTACHMENTS, ({ before, after, atUs }) => {
      // The driver begins when the deletion is marked.
      if (before === null || before.metadata.deletionTimestamp !== undefined) return;
      if (after !== null && after.metadata.deletionTimestamp === undefined) return;
      const { nodeName, source, attacher } = before.spec;
      // Kubernetes neither attaches nor detaches such a volume, so its kubelet does not report it before using it.
      if (attacher === NO_ATTACHER) return;
      const node = ledger.get<Node>("nodes", nodeName)?.object;
      const since = unhealthyAt.get(nodeName);
      if (node === undefined || !mustBeAsked(node) || (since !== undefined && atUs - since < KNOWN_US)) return;
      const volume = ledger.get<PersistentVolume>("persistentvolumes", source.persistentVolumeName)?.object;
      const claim = joinKey(volume?.spec.claimRef?.namespace, volume?.spec.claimRef?.name ?? "");
      const earlier = ranBefore.get(before.metadata.uid ?? "");
      const user = runningOn(nodeName).find(
        ({ podUid }) => claims.get(podUid)?.includes(claim) && earlier?.includes(podUid) !== false,
      );
      if (user !== undefined)
        context.violate(`the disk of claim ${claim} is detached from ${nodeName}, where pod ${user.podName} uses it`);
    });
    return ledger.with(running.with(asking(context)));
  },
};

function mustBeAsked(node: Node): boolean {
  return isTrue(node.status?.conditions, "Ready") && !isOutOfService(node);
}
