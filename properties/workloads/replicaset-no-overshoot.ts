import type { Micros } from "../../models/kernel/index.ts";
import type { ReplicaSet } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting } from "../cluster/objects.ts";
import { RecentNumbers } from "../cluster/recent.ts";
import { watchCountedCreations } from "./apps/counted-creations.ts";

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
    return watchCountedCreations(context, "replicaset", ({ process, owner, ownerSeen, known, seen }) => {
      const set = ownerSeen as ReplicaSet;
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
  },
};
