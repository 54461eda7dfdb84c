import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { adoptionsAreJustified } from "./adoptions-are-justified.ts";
import { autoscalersFollowTheirMetrics } from "./autoscalers-follow-their-metrics.ts";
import { autoscalersSyncPeriodically } from "./autoscalers-sync-periodically.ts";
import { collisionsAreCounted } from "./collisions-are-counted.ts";
import { daemonSetChangesAreJustified } from "./daemonset-changes-are-justified.ts";
import { deploymentChangesAreJustified } from "./deployment-changes-are-justified.ts";
import { deploymentProgressIsReported } from "./deployment-progress-is-reported.ts";
import { failedDaemonsBackOff } from "./failed-daemons-back-off.ts";
import { failedSyncsWriteTheirStatus } from "./failed-syncs-write-their-status.ts";
import { historyIsKept } from "./history-is-kept.ts";
import { idleDaemonSetsAreDone } from "./idle-daemonsets-are-done.ts";
import { idleDatabasesAreDone } from "./idle-databases-are-done.ts";
import { idleDeploymentsAreDone } from "./idle-deployments-are-done.ts";
import { idleReplicaSetsAreDone } from "./idle-replicasets-are-done.ts";
import { idleStatefulSetsAreDone } from "./idle-statefulsets-are-done.ts";
import { podsMatchTheirTemplate } from "./pods-match-their-template.ts";
import { replicaSetChangesAreJustified } from "./replicaset-changes-are-justified.ts";
import { scaleDownOrder } from "./scale-down-order.ts";
import { statefulSetChangesAreJustified } from "./statefulset-changes-are-justified.ts";
import { statusesMatchTheView } from "./statuses-match-the-view.ts";
import { syncsSeeOwnWrites } from "./syncs-see-own-writes.ts";

/** The documented promises of Deployments, ReplicaSets, StatefulSets, DaemonSets, autoscalers and an operator. */
export const appsProperties: readonly ClusterProperty[] = [
  syncsSeeOwnWrites,
  adoptionsAreJustified,
  podsMatchTheirTemplate,
  replicaSetChangesAreJustified,
  scaleDownOrder,
  deploymentChangesAreJustified,
  deploymentProgressIsReported,
  collisionsAreCounted,
  statefulSetChangesAreJustified,
  daemonSetChangesAreJustified,
  failedDaemonsBackOff,
  historyIsKept,
  statusesMatchTheView,
  failedSyncsWriteTheirStatus,
  autoscalersFollowTheirMetrics,
  autoscalersSyncPeriodically,
  idleReplicaSetsAreDone,
  idleDeploymentsAreDone,
  idleStatefulSetsAreDone,
  idleDaemonSetsAreDone,
  idleDatabasesAreDone,
];
