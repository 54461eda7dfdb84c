import type { StatefulSetConfig } from "../../models/controllers/statefulset/types.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import type { StatefulSet } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting, isTerminal } from "../cluster/objects.ts";
import type { Moment, Sync } from "../controllers/sync.ts";
import { count } from "./apps/counts.ts";
import { hasRevision, unlessClaimingRevisions, updateRevisionIn } from "./apps/revisions.ts";
import {
  firstUnavailable,
  isOrdered,
  isRunningAndReady,
  maxUnavailableOf,
  ordinalOf,
  ordinalsOf,
  podsIn,
  whyUnavailable,
} from "./apps/statefulsets.ts";
import { checkRequests, deletedBy } from "./apps/workload-syncs.ts";

/**
 * Checks that a StatefulSet's update replaces a pod only when those above it are updated and available, according to
 * the view with which a sync began. The deletion of a terminated pod is not part of an update.
 */
export const statefulSetUpdatesInTurn: ClusterProperty = {
  id: "workloads/statefulset-updates-in-turn",
  kind: "always",
  components: ["statefulset"],
  summary: "An update of a StatefulSet takes the next pod only when those above it are updated and available.",
  source:
    'kubernetes tutorials, StatefulSet Basics: "it will wait until an updated Pod is Running and Ready prior to updating its predecessor"; kubernetes#112307, kubernetes#119234',
  monitor: (context) => checkRequests(context, { statefulset: unlessClaimingRevisions(checkRequest) }),
};

function checkRequest(sync: Sync<StatefulSet>, request: ApiRequest, { wall }: Moment): string | null {
  const { owner: set } = sync;
  const name = deletedBy(request, "pods");
  if (name === null) return null;
  const pods = podsIn(sync);
  const wanted = ordinalsOf(set);
  const ordinal = ordinalOf(set, name);
  const pod = pods.get(ordinal);
  if (pod === undefined || isTerminal(pod) || !wanted.includes(ordinal)) return null;
  const { replacesBrokenPods, allowsMaxUnavailable } = sync.config as StatefulSetConfig;
  if (isOrdered(set) && replacesBrokenPods && !isRunningAndReady(pod)) return null;
  // `maxUnavailable` limits the number of unavailable pods, which the deletion of such a pod does not raise.
  if (!isOrdered(set) && allowsMaxUnavailable && whyUnavailable(set, pod, wall) !== null) return null;
  const gone = new Set(sync.exchanges.map((one) => ordinalOf(set, deletedBy(one.request, "pods") ?? "")));
  const above = wanted.filter((other) => other > ordinal);
  const update = updateRevisionIn(sync);
  const skipped = above.find((other) => {
    const there = pods.get(other);
    return there !== undefined && !isDeleting(there) && !gone.has(other) && !hasRevision(set, there, update);
  });
  if (skipped !== undefined) return `updates pod ${name} before ${set.metadata.name}-${skipped}`;
  if (isOrdered(set) && pods.size > wanted.length) return `updates pod ${name} before it has scaled down`;
  const awaited = isOrdered(set) ? wanted : allowsMaxUnavailable ? [] : above;
  const why = firstUnavailable(set, pods, awaited, wall);
  if (why !== null) return `updates pod ${name}, but ${why}`;
  const isUnavailable = (other: number) => gone.has(other) || whyUnavailable(set, pods.get(other), wall) !== null;
  const most = allowsMaxUnavailable ? maxUnavailableOf(set) : 1;
  const unavailable = count(allowsMaxUnavailable ? wanted : above, isUnavailable);
  return unavailable < most ? null : `updates pod ${name} while ${unavailable} are unavailable, and ${most} may be`;
}
