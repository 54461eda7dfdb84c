import { reading } from "../../src/engine/checkers/state-format.ts";
import { accountsBalance } from "./accounts-balance.ts";
import { acknowledgedWritesSurvive } from "./acknowledged-writes-survive.ts";
import { answersReachTheirCallers } from "./answers-reach-their-callers.ts";
import { appliedOnce } from "./applied-once.ts";
import { backendCommits } from "./backend-commits.ts";
import { callsAreRouted } from "./calls-are-routed.ts";
import { callsEnd } from "./calls-end.ts";
import { callsHappenOnce } from "./calls-happen-once.ts";
import { callsTimeOut } from "./calls-time-out.ts";
import { clientKeepsLeases } from "./client-keeps-leases.ts";
import { clientLeaseIsCertain } from "./client-lease-is-certain.ts";
import { clientRetries } from "./client-retries.ts";
import { counterExact } from "./counter-exact.ts";
import { historyIsRemoved } from "./history-is-removed.ts";
import { leaderMoves } from "./leader-moves.ts";
import { leaseCountdown } from "./lease-countdown.ts";
import { leaseKeysStay } from "./lease-keys-stay.ts";
import { leaseRenewalHonest } from "./lease-renewal-honest.ts";
import { leaseTimeCarriedOver } from "./lease-time-carried-over.ts";
import { leaseTimeToLive } from "./lease-time-to-live.ts";
import { leaseTtlGranted } from "./lease-ttl-granted.ts";
import { leasesAreChecked } from "./leases-are-checked.ts";
import { leasesExpire } from "./leases-expire.ts";
import { liftedProperties } from "./lifted.ts";
import { linearizableHistory } from "./linearizable-history.ts";
import { lockExclusive } from "./lock-exclusive.ts";
import { membersConverge } from "./members-converge.ts";
import { queueComplete } from "./queue-complete.ts";
import { refusedCallsNeverHappen } from "./refused-calls-never-happen.ts";
import { requestsAreValidated } from "./requests-are-validated.ts";
import { revisionMonotonic } from "./revision-monotonic.ts";
import { sameContent } from "./same-content.ts";
import { serializableReads } from "./serializable-reads.ts";
import { setComplete } from "./set-complete.ts";
import { storeSituations } from "./sometimes/index.ts";
import { watchAndLeaseSituations } from "./sometimes/watches-and-leases.ts";
import { STORE_STATE } from "./state-format.ts";
import type { StoreProperty } from "./store-property.ts";
import { waitingWorkIsScheduled } from "./waiting-work-is-scheduled.ts";
import { watchAtomic } from "./watch-atomic.ts";
import { watchBookmarks } from "./watch-bookmarks.ts";
import { watchCompaction } from "./watch-compaction.ts";
import { watchFilter } from "./watch-filter.ts";
import { watchFlowControl } from "./watch-flow-control.ts";
import { watchOrdered } from "./watch-ordered.ts";
import { watchPreviousValue } from "./watch-previous-value.ts";
import { watchProgressOnRequest } from "./watch-progress-on-request.ts";
import { watchReliable } from "./watch-reliable.ts";
import { watchStreamsEnd } from "./watch-streams-end.ts";
import { watchUnique } from "./watch-unique.ts";
import { watchesCatchUp } from "./watches-catch-up.ts";

export type { StoreProperty } from "./store-property.ts";

/**
 * The properties of a store. A run ends at the first violation. If one event violates several, the first in this order
 * is reported: agreement among members, then promises to clients, then liveness, then the promises of single
 * options, then the situations that a campaign must reach.
 */
export const storeProperties: readonly StoreProperty[] = reading(STORE_STATE, [
  ...liftedProperties,
  appliedOnce,
  revisionMonotonic,
  sameContent,
  acknowledgedWritesSurvive,
  refusedCallsNeverHappen,
  callsHappenOnce,
  answersReachTheirCallers,
  accountsBalance,
  counterExact,
  setComplete,
  queueComplete,
  linearizableHistory,
  serializableReads,
  membersConverge,
  callsEnd,
  // Watches, leases, and what clients build on them: safety, then liveness, then situations.
  watchCompaction,
  watchOrdered,
  watchUnique,
  watchFilter,
  watchBookmarks,
  watchAtomic,
  watchReliable,
  watchPreviousValue,
  leaseKeysStay,
  leaseRenewalHonest,
  leaseTimeCarriedOver,
  lockExclusive,
  watchesCatchUp,
  leasesExpire,
  ...watchAndLeaseSituations,
  // The promises of single options.
  requestsAreValidated,
  callsAreRouted,
  callsTimeOut,
  leaderMoves,
  leaseTtlGranted,
  leaseTimeToLive,
  leaseCountdown,
  leasesAreChecked,
  watchFlowControl,
  watchProgressOnRequest,
  watchStreamsEnd,
  waitingWorkIsScheduled,
  backendCommits,
  historyIsRemoved,
  clientRetries,
  clientKeepsLeases,
  clientLeaseIsCertain,
  ...storeSituations,
]);
