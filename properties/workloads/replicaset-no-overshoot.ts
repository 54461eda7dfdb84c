import type { Micros } from "../../models/kernel/index.ts";
import type { Pod, ReplicaSet } from "../../models/machinery/kinds/index.ts";
import { objectOf } from "../../models/machinery/status.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting, keyOf, selects, uidOf } from "../cluster/objects.ts";
import { RecentNumbers } from "../cluster/recent.ts";
import { type Sync, syncsOf } from "./apps/syncs.ts";
import { creationsOf, watchingCreations } from "./creations.ts";

/** How long a sync may take that began with other replicas, or before the controller saw the deletion. */
const SYNC_US: Micros = 30_000_000;

/**
 * Checked against the controller's view: its cache, while that is less than 5 min behind, and the pods that it has
 * requested itself.
 */
export const replicaSetNoOvershoot: ClusterProperty = {
  id: "workloads/replicaset-no-overshoot",
  kind: "always",
  summary: "A ReplicaSet's controller requests no pod beyond the replicas, and none for a set that is being deleted.",
  source:
    'kubernetes pkg/controller/replicaset/replica_set.go, manageReplicas, and controller_utils.go, ControllerExpectations: "the controller will not act before its expectations are met or expired"; kubernetes#41675, #57191',
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const wanted = new RecentNumbers(SYNC_US);
    const deletedAt = new Map<string, Micros>();
    /**
     * By manager and set: how many pods it has requested since it saw the deletion, and the most that the set wanted.
     */
    const askedFor = new Map<string, { count: number; most: number }>();
    ledger.on<ReplicaSet>("replicasets", ({ before, after, atUs }) => {
      const uid = (after ?? before)?.metadata.uid ?? "";
      if (after === null) {
        wanted.forget(uid);
        deletedAt.delete(uid);
        return;
      }
      wanted.set(uid, after.spec.replicas ?? 1, atUs);
      if (isDeleting(after) && !deletedAt.has(uid)) deletedAt.set(uid, atUs);
    });
    const syncs = syncsOf(context);
    syncs.listen("replicaset", () => {});
    creationsOf(context).listen((creation) => {
      const { process, owner, ownerSeen } = creation;
      if (owner.kind !== "ReplicaSet" || ownerSeen === null) return;
      const set = ownerSeen as ReplicaSet;
      const sync = syncs.latest(process, "replicaset", keyOf(set));
      const cached = creation.known.slice(0, creation.seen).filter((pod) => isCounted(set, sync, pod));
      const known = [...cached, ...creation.known.slice(creation.seen)];
      const seen = cached.length;
      const now = context.now();
      const most = Math.max(set.spec.replicas ?? 1, wanted.max(owner.uid, now) ?? 0);
      const made = known.length - seen;
      if (known.length >= most)
        context.violate(
          `${process.id} creates another pod for ReplicaSet ${owner.name}, though it has seen ${seen}${made === 0 ? "" : ` and has just created ${made}`}, and the set wants only ${most}`,
          { uid: owner.uid, pods: known.map(({ metadata }) => metadata.name) },
        );
      if (!isDeleting(set)) return;
      // A sync that began before the deletion may go on, and creates at most the pods that were wanted then.
      const of = `${process.id}/${owner.uid}`;
      const asked = askedFor.get(of) ?? { count: 0, most: 0 };
      askedFor.set(of, { count: asked.count + 1, most: Math.max(asked.most, most) });
      if (now - (deletedAt.get(owner.uid) ?? now) > SYNC_US || asked.count >= Math.max(asked.most, most))
        context.violate(`${process.id} creates a pod for ReplicaSet ${owner.name}, which it knows is being deleted`, {
          uid: owner.uid,
        });
    });
    return syncs.feed.with(watchingCreations(context));
  },
};

/** A sync counts the pods that its set selects when it begins, and its own. It cannot count those that appear later. */
function isCounted(set: ReplicaSet, sync: Sync | undefined, pod: Pod): boolean {
  if (!selects(set.spec.selector, pod.metadata.labels)) return false;
  if (sync === undefined) return true;
  const members = sync.moments[0]!.view.membersOf("pods", set);
  const own = sync.exchanges.flatMap(({ response }) => objectOf(response) ?? []);
  return [...members, ...own].some((one) => uidOf(one) === uidOf(pod));
}
