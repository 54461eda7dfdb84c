import { type Input, ModelBug } from "../kernel/index.ts";
import type { Answer } from "../machinery/client/types.ts";
import type { CriServerMessage } from "../runtime/types.ts";
import { callsDue, callTimedOut, criReceived, HOUSEKEEPING_DUE, RELIST_DUE, relist } from "./cri.ts";
import { EVICTION_DUE, relievePressure } from "./eviction.ts";
import { cleanUpPods } from "./housekeeping.ts";
import { LEASE_DUE, type LeaseTag, leaseAnswered, renewLease } from "./lease.ts";
import { NODE_DUE, type NodeTag, nodeAnswered, RUNTIME_DUE, syncNode, updatePodCIDR, watchRuntime } from "./node.ts";
import { runDueProbes } from "./probes.ts";
import { flush, type ReportTag, reportAnswered, STATUSES_DUE, syncStatuses } from "./reports.ts";
import { type EventTag, secretsChanged, watchSecrets } from "./secrets.ts";
import { syncPod } from "./sync.ts";
import { cleanUp } from "./termination.ts";
import { CALLS_DUE, KUBELET_TIMER, KubeletTurn } from "./turn.ts";
import type { KubeletState, KubeletTypes, PodWorker } from "./types.ts";
import { type VolumeTag, volumeAnswered } from "./volumes.ts";
import { workerWith } from "./worker-with.ts";
import { podEvents } from "./workers.ts";

/** Handles one input, syncs the pods that it affects, and writes at most one pod status. */
export function step(state: KubeletState, input: Input<KubeletTypes>) {
  const turn = new KubeletTurn(input, state);
  take(turn, input);
  syncDirty(turn);
  return turn.end();
}

function take(turn: KubeletTurn, input: Input<KubeletTypes>): void {
  if (input.kind === "timer" && input.name === KUBELET_TIMER) {
    turn.state.timerNow = 0;
    runDue(turn);
    return;
  }
  const { informers } = turn.api.state;
  const news = turn.api.take(input);
  if (news !== null) {
    if (turn.config.awaitsSecrets) secretsChanged(turn, informers);
    podEvents(turn, news.events);
    for (const answer of news.answers) apiAnswered(turn, answer);
    return;
  }
  if (input.kind === "receive") criReceived(turn, input.message as CriServerMessage);
}

function apiAnswered(turn: KubeletTurn, { tag, response }: Answer): void {
  const own = tag as ReportTag | NodeTag | LeaseTag | VolumeTag | EventTag;
  switch (own.what) {
    case "status":
    case "delete":
      reportAnswered(turn, own, response);
      return;
    case "node":
      nodeAnswered(turn, own, response);
      return;
    case "lease":
      leaseAnswered(turn, own, response);
      return;
    case "claim":
    case "attachment":
      volumeAnswered(turn, own, response);
      return;
    case "event":
  }
}

/**
 * Syncs each pod that something has affected during this step of the kubelet (the dirty pods), including the pods that
 * these syncs affect in turn.
 */
function syncDirty(turn: KubeletTurn): void {
  const hasPods = turn.dirty.size > 0;
  for (const uid of turn.dirty) {
    turn.dirty.delete(uid);
    turn.workOn(uid);
    syncPod(turn, uid);
  }
  turn.workOn(null);
  if (hasPods && turn.config.awaitsSecrets) watchSecrets(turn);
  // Pass the node's block of addresses on as soon as it is known, not at the next round (kubelet.go,
  // fastStatusUpdateOnce).
  if (turn.state.runtime.podCIDR === "") updatePodCIDR(turn);
  flush(turn);
}

/** Runs all scheduled tasks of the kubelet that are due, in order of time. */
function runDue(turn: KubeletTurn): void {
  for (let next = turn.state.agenda[0]; next !== undefined && next.at <= turn.now; next = turn.state.agenda[0]) {
    turn.due(next.name, 0);
    due(turn, next.name);
  }
}

function due(turn: KubeletTurn, name: string): void {
  switch (name) {
    case NODE_DUE:
      syncNode(turn);
      return;
    case RUNTIME_DUE:
      watchRuntime(turn);
      return;
    case LEASE_DUE:
      renewLease(turn);
      return;
    case EVICTION_DUE:
      relievePressure(turn);
      return;
    case RELIST_DUE:
      relist(turn);
      return;
    case CALLS_DUE:
      callsDue(turn);
      return;
    case HOUSEKEEPING_DUE:
      cleanUpPods(turn);
      return;
    case STATUSES_DUE:
      syncStatuses(turn);
      return;
  }
  const slash = name.indexOf("/");
  const what = name.slice(slash + 1);
  switch (name.slice(0, slash)) {
    case "pod":
      podDue(turn, what);
      return;
    case "call":
      callTimedOut(turn, what);
      return;
    case "clean":
      cleanUp(turn, what);
      return;
    default:
      throw new ModelBug(`unknown item on the agenda: ${name}`);
  }
}

function podDue(turn: KubeletTurn, uid: string): void {
  const worker = turn.worker(uid);
  if (worker === null) return;
  const probed = turn.state.runtime.isSynced ? runDueProbes(turn, worker) : postponeProbes(turn, worker);
  if (probed.dueNow !== 0 && probed.dueNow <= turn.now) {
    turn.keep({ ...probed, dueNow: 0 });
    turn.dirty.add(uid);
  } else turn.keep(probed);
}

/**
 * Postpones a pod's due probes by one second. The kubelet does not probe while it does not know which containers are
 * running.
 */
function postponeProbes(turn: KubeletTurn, worker: PodWorker): PodWorker {
  const probes = worker.probes.map((one) =>
    one.dueNow > 0 && one.dueNow <= turn.now ? { ...one, dueNow: turn.now + 1_000_000 } : one,
  );
  return workerWith(worker, { probes });
}
