import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { bindingsFailForAReason } from "./bindings-fail-for-a-reason.ts";
import { boundPodsPassedFilters } from "./bound-pods-passed-filters.ts";
import { cacheIsWhatIsBound } from "./cache-is-what-is-bound.ts";
import { decisionsAreTheNaiveOnes } from "./decisions-are-the-naive-ones.ts";
import { feasiblePodsAreBound } from "./feasible-pods-are-bound.ts";
import { filtersAreExact } from "./filters-are-exact.ts";
import { helpfulEventsRequeue } from "./helpful-events-requeue.ts";
import { noPodIsLost } from "./no-pod-is-lost.ts";
import { nominatedRoomIsKept } from "./nominated-room-is-kept.ts";
import { nominationsEnd } from "./nominations-end.ts";
import { nominationsFollowStatuses } from "./nominations-follow-statuses.ts";
import { preemptsWhenAllowed } from "./preempts-when-allowed.ts";
import { queueIsInOrder } from "./queue-is-in-order.ts";
import { requestsFollowDecisions } from "./requests-follow-decisions.ts";
import { retriesAreOnTime } from "./retries-are-on-time.ts";
import { retriesBackOff } from "./retries-back-off.ts";
import { scoresAreExact } from "./scores-are-exact.ts";
import { skewWithinBounds } from "./skew-within-bounds.ts";
import { smallestVolumesAreChosen } from "./smallest-volumes-are-chosen.ts";
import { snapshotsAreFresh } from "./snapshots-are-fresh.ts";
import { schedulerSituations } from "./sometimes/index.ts";
import { statusesSayWhy } from "./statuses-say-why.ts";
import { victimsAreNeeded } from "./victims-are-needed.ts";
import { victimsGoFirst } from "./victims-go-first.ts";
import { volumeHasOneClaim } from "./volume-has-one-claim.ts";
import { waitingPodsFitNowhere } from "./waiting-pods-fit-nowhere.ts";
import { waitsEnd } from "./waits-end.ts";

export const schedulerProperties: readonly ClusterProperty[] = [
  cacheIsWhatIsBound,
  snapshotsAreFresh,
  boundPodsPassedFilters,
  skewWithinBounds,
  nominatedRoomIsKept,
  victimsAreNeeded,
  scoresAreExact,
  decisionsAreTheNaiveOnes,
  preemptsWhenAllowed,
  victimsGoFirst,
  smallestVolumesAreChosen,
  requestsFollowDecisions,
  statusesSayWhy,
  nominationsFollowStatuses,
  filtersAreExact,
  queueIsInOrder,
  retriesBackOff,
  retriesAreOnTime,
  waitsEnd,
  bindingsFailForAReason,
  noPodIsLost,
  helpfulEventsRequeue,
  waitingPodsFitNowhere,
  volumeHasOneClaim,
  feasiblePodsAreBound,
  nominationsEnd,
  ...schedulerSituations,
];
