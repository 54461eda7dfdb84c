import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { Pod } from "../../../models/machinery/kinds/index.ts";
import { objectOf } from "../../../models/machinery/status.ts";
import type { Monitor } from "../../../src/engine/checkers/property.ts";
import type { ClusterContext } from "../../cluster/cluster-property.ts";
import { controllerOf, keyOf, selects, uidOf } from "../../cluster/objects.ts";
import type { Owner } from "../../cluster/view.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import type { Sync } from "../../controllers/sync.ts";
import { type Creation, creationsOf, watchingCreations } from "../creations.ts";
import type { Subjects } from "./workload-syncs.ts";

/**
 * Returns a monitor that calls the listener for each pod that the ReplicaSet or DaemonSet controller asks to create,
 * with the pods that the controller knew of. Cached pods that appeared only after the sync had counted its pods are
 * left out.
 *
 * @param listener also gets the ReplicaSet or DaemonSet as the sync read it. The cache may have a later version.
 */
export function watchCountedCreations<C extends "replicaset" | "daemonset">(
  context: ClusterContext,
  controller: C,
  listener: (creation: Creation, set: Subjects[C]) => void,
): Monitor<ClusterTypes> {
  const leaders = leadersOf(context);
  /** The latest syncs of each manager that leads or has led. */
  const syncs = new Map<string, ReadonlyMap<string, Sync>>();
  leaders.watch(context, (leader) => void syncs.set(leader.id, leader.latestSyncs(controller)));
  creationsOf(context).listen((creation) => {
    const { process, owner, ownerSeen, known, seen } = creation;
    // A sync goes on after its set is deleted, and a successor with that name says nothing about it.
    if (owner.kind.toLowerCase() !== controller || ownerSeen === null || uidOf(ownerSeen) !== owner.uid) return;
    const sync = syncs.get(process.id)?.get(keyOf(ownerSeen));
    const set = (sync?.owner ?? ownerSeen) as Subjects[C];
    const cached = known.slice(0, seen).filter((pod) => isCounted(set, sync, pod));
    listener({ ...creation, known: [...cached, ...known.slice(seen)], seen: cached.length }, set);
  });
  return leaders.with(watchingCreations(context));
}

/**
 * Whether a sync must have counted a pod. A sync counts the pods that its set selects when it begins, and those that it
 * has written itself. It cannot count pods that appear later.
 */
function isCounted(set: Owner, sync: Sync | undefined, pod: Pod): boolean {
  if (!selects(set.spec.selector, pod.metadata.labels)) return false;
  if (sync === undefined) return true;
  const members = sync.moments[0]!.view.membersOf("pods", set);
  const own = sync.exchanges.flatMap(({ response }) => objectOf(response) ?? []);
  // The answer to a release has no owner.
  return [...members, ...own].some((one) => uidOf(one) === uidOf(pod) && controllerOf(one)?.uid === uidOf(set));
}
