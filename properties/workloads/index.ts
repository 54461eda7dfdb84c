import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { autoscalersConverge } from "./autoscalers-converge.ts";
import { availablePodsAreCounted } from "./available-pods-are-counted.ts";
import { budgetsCountReadyPods } from "./budgets-count-ready-pods.ts";
import { claimedVolumesStay } from "./claimed-volumes-stay.ts";
import { claimsHaveTheirOwner } from "./claims-have-their-owner.ts";
import { claimsInUseStay } from "./claims-in-use-stay.ts";
import { cronRunsOnce } from "./cron-runs-once.ts";
import { daemonPodsDeletedOnce } from "./daemon-pods-deleted-once.ts";
import { daemonSetUpdateWithinBounds } from "./daemonset-update-within-bounds.ts";
import { daemonSetsConverge } from "./daemonsets-converge.ts";
import { danglingDependentsGo } from "./dangling-dependents-go.ts";
import { deletedObjectsGo } from "./deleted-objects-go.ts";
import { deploymentsConverge } from "./deployments-converge.ts";
import { disksHaveOneNode } from "./disks-have-one-node.ts";
import { endStateIsDesired } from "./end-state-is-desired.ts";
import { endpointsAreMirrored } from "./endpoints-are-mirrored.ts";
import { endpointsFollowPods } from "./endpoints-follow-pods.ts";
import { endpointsObjectsFollowPods } from "./endpoints-objects-follow-pods.ts";
import { evictionRespectsBudget } from "./eviction-respects-budget.ts";
import { evictionsByTaintAreDue } from "./evictions-by-taint-are-due.ts";
import { failedDaemonsWait } from "./failed-daemons-wait.ts";
import { gcSparesLiveOwners } from "./gc-spares-live-owners.ts";
import { jobCountsOnce } from "./job-counts-once.ts";
import { jobsEnd } from "./jobs-end.ts";
import { commandsTakeEffect } from "./kubectl/commands-take-effect.ts";
import { lostNodesHaveNoReadyPods } from "./lost-nodes-have-no-ready-pods.ts";
import { noEvictionInFullDisruption } from "./no-eviction-in-full-disruption.ts";
import { noLostWakeUps } from "./no-lost-wake-ups.ts";
import { nothingLeaks } from "./nothing-leaks.ts";
import { nothingOutlivesItsNamespace } from "./nothing-outlives-its-namespace.ts";
import { oneActingLeader } from "./one-acting-leader.ts";
import { oneDaemonPodOnANode } from "./one-daemon-pod-on-a-node.ts";
import { operatorDatabasesConverge } from "./operator-databases-converge.ts";
import { operatorSparesWantedClaims } from "./operator-spares-wanted-claims.ts";
import { orphansAreKept } from "./orphans-are-kept.ts";
import { recoveredNodesAreUntainted } from "./recovered-nodes-are-untainted.ts";
import { refusedTaintsAreTriedAgain } from "./refused-taints-are-tried-again.ts";
import { replicaSetNoOvershoot } from "./replicaset-no-overshoot.ts";
import { replicaSetsConverge } from "./replicasets-converge.ts";
import { replicationControllersConverge } from "./replication-controllers-converge.ts";
import { rollingUpdateWithinBounds } from "./rolling-update-within-bounds.ts";
import { rolesAreAggregated } from "./security/roles-are-aggregated.ts";
import { tokensFollowAccounts } from "./security/tokens-follow-accounts.ts";
import { slicesAreMadeOnce } from "./slices-are-made-once.ts";
import { rareSituations, workloadSituations } from "./sometimes/index.ts";
import { statefulSetIdentityRunsOnce } from "./statefulset-identity-runs-once.ts";
import { statefulSetOrdered } from "./statefulset-ordered.ts";
import { statefulSetUpdatesInTurn } from "./statefulset-updates-in-turn.ts";
import { statefulSetsConverge } from "./statefulsets-converge.ts";
import { statusesAreValid } from "./statuses-are-valid.ts";
import { updatesEndAvailable } from "./updates-end-available.ts";
import { writesCease } from "./writes-cease.ts";

/** The invariants and liveness properties of controllers. */
export const workloadProperties: readonly ClusterProperty[] = [
  statefulSetIdentityRunsOnce,
  statefulSetOrdered,
  oneActingLeader,
  replicaSetNoOvershoot,
  rollingUpdateWithinBounds,
  daemonSetUpdateWithinBounds,
  oneDaemonPodOnANode,
  daemonPodsDeletedOnce,
  failedDaemonsWait,
  jobCountsOnce,
  gcSparesLiveOwners,
  orphansAreKept,
  evictionRespectsBudget,
  noEvictionInFullDisruption,
  lostNodesHaveNoReadyPods,
  slicesAreMadeOnce,
  claimsInUseStay,
  claimedVolumesStay,
  disksHaveOneNode,
  evictionsByTaintAreDue,
  refusedTaintsAreTriedAgain,
  cronRunsOnce,
  budgetsCountReadyPods,
  statefulSetUpdatesInTurn,
  statusesAreValid,
  commandsTakeEffect,
  updatesEndAvailable,
  noLostWakeUps,
  recoveredNodesAreUntainted,
  replicaSetsConverge,
  replicationControllersConverge,
  deploymentsConverge,
  availablePodsAreCounted,
  statefulSetsConverge,
  claimsHaveTheirOwner,
  daemonSetsConverge,
  jobsEnd,
  autoscalersConverge,
  endpointsFollowPods,
  endpointsObjectsFollowPods,
  endpointsAreMirrored,
  danglingDependentsGo,
  deletedObjectsGo,
  nothingOutlivesItsNamespace,
  endStateIsDesired,
  nothingLeaks,
  operatorSparesWantedClaims,
  operatorDatabasesConverge,
  writesCease,
  rolesAreAggregated,
  tokensFollowAccounts,
  ...workloadSituations,
];

export { rareSituations };
