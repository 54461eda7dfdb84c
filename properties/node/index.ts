import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { admissionFollowsTheNode } from "./admission-follows-the-node.ts";
import { admittedPodsFit } from "./admitted-pods-fit.ts";
import { attemptsAreCounted } from "./attempts-are-counted.ts";
import { containerStatusesAreTrue } from "./container-statuses-are-true.ts";
import { containersStartInOrder } from "./containers-start-in-order.ts";
import { crashLoopsBackOff } from "./crash-loops-back-off.ts";
import { deadContainersAreRemoved } from "./dead-containers-are-removed.ts";
import { disksStayWhileUsed } from "./disks-stay-while-used.ts";
import { evictionTakesTheFirst } from "./eviction-takes-the-first.ts";
import { evictionsAreDue } from "./evictions-are-due.ts";
import { firstListsAreFresh } from "./first-lists-are-fresh.ts";
import { heartbeatsKeepComing } from "./heartbeats-keep-coming.ts";
import { hooksAreAwaited } from "./hooks-are-awaited.ts";
import { hostPortsAreExclusive } from "./host-ports-are-exclusive.ts";
import { killsWaitForTheGracePeriod } from "./kills-wait-for-the-grace-period.ts";
import { kubeletDeletesWhatItWasTold } from "./kubelet-deletes-what-it-was-told.ts";
import { namesAreReleased } from "./names-are-released.ts";
import { nodeConditionsAreTrue } from "./node-conditions-are-true.ts";
import { nodeNameSetOnce } from "./node-name-set-once.ts";
import { oneInstanceOfAContainer } from "./one-instance-of-a-container.ts";
import { podAddressesAreUnique } from "./pod-addresses-are-unique.ts";
import { podStatusesAreTrue } from "./pod-statuses-are-true.ts";
import { podsWaitForTheirSecrets } from "./pods-wait-for-their-secrets.ts";
import { podsWaitForTheirVolumes } from "./pods-wait-for-their-volumes.ts";
import { preemptionsAreNeeded } from "./preemptions-are-needed.ts";
import { probeAnswersAreTrue } from "./probe-answers-are-true.ts";
import { probesKeepTheirTimes } from "./probes-keep-their-times.ts";
import { pullsFollowPolicy } from "./pulls-follow-policy.ts";
import { readinessOutlivesTheKubelet } from "./readiness-outlives-the-kubelet.ts";
import { reasonsAreTrue } from "./reasons-are-true.ts";
import { refusalsAreDue } from "./refusals-are-due.ts";
import { restartsFollowPolicy } from "./restarts-follow-policy.ts";
import { restartsKeepToTheUnit } from "./restarts-keep-to-the-unit.ts";
import { runningPodsFit } from "./running-pods-fit.ts";
import { runtimesKeepTheirRecords } from "./runtimes-keep-their-records.ts";
import { runtimesReportEveryEnd } from "./runtimes-report-every-end.ts";
import { nodeSituations } from "./sometimes/index.ts";
import { startsAreNotLate } from "./starts-are-not-late.ts";
import { startupProbesDecide } from "./startup-probes-decide.ts";
import { statusWritesAreDue } from "./status-writes-are-due.ts";
import { statusesReachTheApi } from "./statuses-reach-the-api.ts";
import { stopsAreNotLate } from "./stops-are-not-late.ts";
import { stopsHaveAReason } from "./stops-have-a-reason.ts";
import { stopsKeepToTheGracePeriod } from "./stops-keep-to-the-grace-period.ts";
import { terminalPhaseAbsorbing } from "./terminal-phase-absorbing.ts";
import { terminalPhaseMeansNothingRuns } from "./terminal-phase-means-nothing-runs.ts";
import { terminatingNeverRestarted } from "./terminating-never-restarted.ts";
import { volumesInUseAreTrue } from "./volumes-in-use-are-true.ts";

/** Properties of the pods on their nodes: what runs, and what the API shows of it. */
export const nodeProperties: readonly ClusterProperty[] = [
  nodeNameSetOnce,
  terminalPhaseAbsorbing,
  oneInstanceOfAContainer,
  terminatingNeverRestarted,
  terminalPhaseMeansNothingRuns,
  restartsFollowPolicy,
  crashLoopsBackOff,
  runningPodsFit,
  refusalsAreDue,
  kubeletDeletesWhatItWasTold,
  evictionTakesTheFirst,
  podAddressesAreUnique,
  readinessOutlivesTheKubelet,
  startupProbesDecide,
  restartsKeepToTheUnit,
  hooksAreAwaited,
  disksStayWhileUsed,
  containersStartInOrder,
  pullsFollowPolicy,
  startsAreNotLate,
  probesKeepTheirTimes,
  stopsHaveAReason,
  stopsKeepToTheGracePeriod,
  stopsAreNotLate,
  killsWaitForTheGracePeriod,
  containerStatusesAreTrue,
  podStatusesAreTrue,
  admissionFollowsTheNode,
  preemptionsAreNeeded,
  evictionsAreDue,
  nodeConditionsAreTrue,
  heartbeatsKeepComing,
  admittedPodsFit,
  attemptsAreCounted,
  deadContainersAreRemoved,
  statusWritesAreDue,
  firstListsAreFresh,
  volumesInUseAreTrue,
  runtimesReportEveryEnd,
  namesAreReleased,
  runtimesKeepTheirRecords,
  reasonsAreTrue,
  podsWaitForTheirVolumes,
  podsWaitForTheirSecrets,
  hostPortsAreExclusive,
  statusesReachTheApi,
  probeAnswersAreTrue,
  ...nodeSituations,
];
