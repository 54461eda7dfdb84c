/**
 * A single attempt to schedule a pod, which finds a node or the reasons why there is none (kubernetes
 * pkg/scheduler/schedule_one.go).
 */
import { mapEntries } from "../kernel/index.ts";
import type { Pod } from "../machinery/kinds/index.ts";
import { startBinding } from "./binding.ts";
import { assumePod, isAssumed } from "./cache.ts";
import { fail, failWithError } from "./failing.ts";
import { type CycleResult, schedulePod } from "./framework/cycle.ts";
import { NO_NOMINATIONS, type Nominations } from "./framework/filtering.ts";
import { type PodInfo, podInfoOf } from "./framework/pod-info.ts";
import type { Profile } from "./framework/profile.ts";
import { note } from "./notes.ts";
import { startPreemption } from "./preempting.ts";
import { endNomination } from "./queue/nominator.ts";
import { finishPod, popPod } from "./queue/queue.ts";
import { emit } from "./reporting.ts";
import { updatedSnapshot } from "./snapshot.ts";
import { type Written, withAssumed } from "./storage.ts";
import type { SchedulerTurn } from "./turn.ts";
import type { Decision, Nominator, QueuedPod } from "./types.ts";

/** The name of the timer that fires when the current scheduling attempt ends. */
export const ATTEMPT_TIMER = "attempt";

/**
 * Starts a scheduling attempt: takes the next pod from the queue, and a snapshot of the nodes (ScheduleOne). The node
 * is chosen later, when the timer for the attempt's duration fires.
 */
export function startAttempt(turn: SchedulerTurn): void {
  const { state } = turn;
  while (state.attempt === null && state.bindings.size < state.config.bindingsMax) {
    const queued = popPod(turn);
    if (queued === null) return;
    turn.workOn(queued.key, "scheduler", "prepares");
    const pod = turn.pod(queued.key, queued.uid);
    if (pod === null || isSkipped(turn, pod)) {
      if (pod?.metadata.deletionTimestamp !== undefined)
        emit(turn, pod, "Warning", "FailedScheduling", `skip schedule deleting pod: ${queued.key}`);
      turn.note(note.skipped);
      finishPod(turn, queued.uid);
      continue;
    }
    state.attempt = { queued, pod: podInfoOf(pod) };
    state.snapshot = updatedSnapshot(state.snapshot, state.cache);
    turn.setTimer(ATTEMPT_TIMER, state.config.attemptMinUs, state.config.attemptMaxUs);
  }
}

/** Whether to skip a pod because it is being deleted, or is already bound or assumed (skipPodSchedule). */
function isSkipped(turn: SchedulerTurn, pod: Pod): boolean {
  if (pod.metadata.deletionTimestamp !== undefined) return true;
  return (pod.spec.nodeName ?? "") !== "" || isAssumed(turn.state.cache, pod.metadata.uid ?? "");
}

/**
 * Runs the scheduling cycle on the snapshot taken at the start of the attempt, and acts on its result
 * (schedulingCycle).
 */
export function endAttempt(turn: SchedulerTurn): void {
  const { attempt, snapshot, nextStart, queue, lastDecision, storage } = turn.state;
  if (attempt === null) return;
  const { queued, pod } = attempt;
  turn.workOn(queued.key, "scheduler", "continues");
  const profile = turn.profileFor(queued.schedulerName)!;
  const number = (lastDecision?.number ?? 0) + 1;
  const options = {
    start: nextStart,
    tieBreak: number,
    nominations: nominationsOf(queue.nominator),
    allPlugins: false,
  };
  const result = schedulePod(profile, turn.listers(), snapshot.nodes, pod, options);
  const decision: Decision = {
    number,
    pod,
    schedulerName: profile.schedulerName,
    snapshot: result.snapshot,
    nominations: queue.nominator.byNode,
    assumed: storage,
    start: nextStart,
    tieBreak: number,
    scores: (result.scored?.totals ?? []).map((total, i) => ({ node: result.filtered!.feasible[i]!.name, total })),
    node: result.node?.name ?? "",
    message: result.message ?? "",
    unschedulablePlugins: result.node === null ? rejectingPlugins(result) : [],
    nominated: result.preemption?.info.name ?? "",
    victims: result.preemption?.victims ?? [],
  };
  turn.state.attempt = null;
  turn.state.lastDecision = decision;
  turn.state.nextStart = result.nextStart;
  turn.state.snapshot = { generation: snapshot.generation, nodes: result.snapshot };
  if (result.node === null) notScheduled(turn, queued, pod, result, decision);
  else scheduled(turn, profile, queued, pod, result);
}

function nominationsOf({ byNode }: Nominator): Nominations {
  return byNode.size === 0 ? NO_NOMINATIONS : new Map(mapEntries(byNode));
}

/** The plugins that have rejected the pod on some node, sorted; none if a plugin has failed (UnschedulablePlugins). */
function rejectingPlugins({ preFiltered, filtered }: CycleResult): readonly string[] {
  const names = new Set<string>(preFiltered?.narrowedBy ?? []);
  if (preFiltered?.status != null) {
    if (preFiltered.status.code === "Error") return [];
    if (preFiltered.plugin !== null) names.add(preFiltered.plugin);
  }
  for (const { plugin, status } of filtered?.rejections ?? []) {
    if (status.code === "Error") return [];
    names.add(plugin);
  }
  return [...names].sort();
}

/** Assumes the pod and its volumes on the chosen node, and starts the binding cycle. */
function scheduled(turn: SchedulerTurn, profile: Profile, queued: QueuedPod, pod: PodInfo, result: CycleResult): void {
  const node = result.node!;
  const cache = assumePod(turn.state.cache, pod, node.name);
  if (cache === null) {
    turn.note(note.assumeFailed);
    const message = `pod ${queued.uid}(${queued.key}) is in the cache, so can't be assumed`;
    failWithError(turn, queued, pod.pod, message);
    return;
  }
  turn.note(note.assumed);
  turn.state.cache = cache;
  const writes = reserveVolumes(turn, profile, pod, result);
  endNomination(turn, queued.uid);
  // If the binding fails, the pod is not unschedulable: it needs no event to be tried again.
  finishPod(turn, queued.uid);
  startBinding(turn, queued, pod, node.name, writes);
}

/**
 * Records in the scheduler's assume cache how a pod's claims will be bound on its chosen node, so that no other pod
 * takes the same volumes. Returns the claims and volumes that must be written before the pod is bound
 * (RunReservePluginsReserve).
 */
function reserveVolumes(
  turn: SchedulerTurn,
  profile: Profile,
  pod: PodInfo,
  { snapshot, preFiltered, node }: CycleResult,
): readonly Written[] {
  if (pod.claims.length === 0) return [];
  const cycle = { pod, snapshot, listers: turn.listers() };
  const reservations = profile.reserves.map((plugin) => {
    const state = preFiltered?.filters.find((filter) => filter.plugin.name === plugin.name)?.state ?? null;
    return plugin.reserve!(state, cycle, node!);
  });
  for (const { changes } of reservations)
    for (const object of changes) turn.state.storage = withAssumed(turn.state.storage, object as Written);
  const writes = reservations.flatMap((reservation) => reservation.writes as readonly Written[]);
  if (writes.length > 0) turn.note(note.volumesAssumed);
  return writes;
}

function notScheduled(
  turn: SchedulerTurn,
  queued: QueuedPod,
  pod: PodInfo,
  result: CycleResult,
  { unschedulablePlugins, nominated, message, victims }: Decision,
): void {
  const isEmpty = result.snapshot.nodes.length === 0;
  const isRejected = isEmpty || unschedulablePlugins.length > 0;
  turn.note(isEmpty ? note.noNodes : isRejected ? note.unschedulable : note.attemptFailed);
  if (nominated !== "") startPreemption(turn, pod, nominated, victims);
  const cleared = isEmpty || !isRejected || result.isNominationVoid ? "" : null;
  fail(turn, queued, pod.pod, {
    reason: isRejected ? "Unschedulable" : "SchedulerError",
    message,
    unschedulablePlugins,
    nominated: nominated === "" ? cleared : nominated,
  });
}
