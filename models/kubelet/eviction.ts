import { mapEach } from "../kernel/index.ts";
import { value } from "../machinery/quantity.ts";
import { allContainers } from "../machinery/restarts.ts";
import { note } from "./notes.ts";
import { isCritical } from "./priority.ts";
import { beginTermination } from "./termination.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodWorker } from "./types.ts";

/** The scheduled task that checks the node for memory pressure. */
export const EVICTION_DUE = "eviction";

const SECOND_US = 1_000_000;

/** The memory that a pod uses. */
export interface Usage {
  readonly worker: PodWorker;
  readonly bytes: number;
}

/**
 * Evicts one pod if memory is short, then waits for the next round (kubernetes
 * pkg/kubelet/eviction/eviction_manager.go, synchronize).
 */
export function relievePressure(turn: KubeletTurn): void {
  turn.due(EVICTION_DUE, turn.now + turn.config.evictionUs);
  if (!turn.state.runtime.isSynced) return;
  const usages = podUsages(turn);
  const used = usages.reduce((sum, { bytes }) => sum + bytes, turn.config.systemMemoryBytes);
  const available = value(turn.config.capacity["memory"]) - used;
  const isShort = available < turn.config.evictionMemoryBytes;
  setPressure(turn, isShort);
  if (!isShort) return;
  // Wait until the last victim has stopped before choosing the next (waitForPodsCleanup).
  if (usages.some(({ worker }) => worker.phase === "terminating" && worker.cause === "evicted")) {
    turn.note(note.evictionWaits);
    return;
  }
  const victim = ranked(usages)[0];
  if (victim === undefined) {
    turn.note(note.nothingToEvict);
    return;
  }
  turn.note(note.evicted);
  const message = evictionMessage(turn, victim.worker, available);
  beginTermination(turn, victim.worker, "evicted", { reason: "Evicted", message }, SECOND_US);
}

/**
 * Returns the status message of an evicted pod, which names the containers that use more memory than they request
 * (eviction/helpers.go, evictionMessage).
 */
function evictionMessage(turn: KubeletTurn, { uid, pod }: PodWorker, available: number): string {
  const threshold = binaryQuantity(turn.config.evictionMemoryBytes);
  let message = `The node was low on resource: memory. Threshold quantity: ${threshold}, available: ${binaryQuantity(available)}. `;
  for (const { container: name, memoryBytes } of turn.snapshot(uid).containers) {
    const container = allContainers(pod.spec).find((one) => one.name === name);
    const request = container?.resources?.requests?.["memory"];
    if (container === undefined || memoryBytes <= value(request)) continue;
    message += `Container ${name} was using ${binaryQuantity(memoryBytes)}, request is ${request ?? 0}, has larger consumption of memory. `;
  }
  return message;
}

/** Formats bytes like an apimachinery quantity of format BinarySI: with the largest unit that leaves an integer. */
export function binaryQuantity(bytes: number): string {
  let amount = bytes;
  let unit = 0;
  while (amount !== 0 && amount % 1024 === 0 && unit < BINARY_UNITS.length - 1) {
    amount /= 1024;
    unit += 1;
  }
  return `${amount}${BINARY_UNITS[unit]}`;
}

const BINARY_UNITS = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];

/**
 * Updates the node's MemoryPressure condition. The condition is set at once, and cleared only some time after the
 * pressure has ended (nodeConditionsObservedSince).
 */
function setPressure(turn: KubeletTurn, isShort: boolean): void {
  const { memoryPressure, pressureNow } = turn.state.node;
  if (isShort) {
    if (!memoryPressure) turn.note(note.pressure);
    turn.state.node = { ...turn.state.node, memoryPressure: true, pressureNow: turn.now };
  } else if (memoryPressure && turn.now - pressureNow >= turn.config.pressureTransitionUs) {
    turn.note(note.pressureOver);
    turn.state.node = { ...turn.state.node, memoryPressure: false };
  }
}

function podUsages(turn: KubeletTurn): readonly Usage[] {
  const usages: Usage[] = [];
  mapEach(turn.state.workers, "", null, (worker) => {
    if (worker.phase === "terminated") return;
    let bytes = 0;
    for (const container of turn.snapshot(worker.uid).containers) bytes += container.memoryBytes;
    usages.push({ worker, bytes });
  });
  return usages;
}

/**
 * The pods that may be evicted, the first victim first: pods that use more than they request come before others, then
 * lower priorities, then larger use above the request (eviction/helpers.go, rankMemoryPressure). Critical pods are
 * never evicted.
 */
export function ranked(usages: readonly Usage[]): readonly Usage[] {
  return usages
    .filter(({ worker }) => worker.phase === "sync" && worker.source === "api" && !isCritical(worker.pod))
    .sort((one, other) => {
      const exceeds = Number(overRequest(other) > 0) - Number(overRequest(one) > 0);
      if (exceeds !== 0) return exceeds;
      const priority = priorityOf(one.worker) - priorityOf(other.worker);
      if (priority !== 0) return priority;
      return overRequest(other) - overRequest(one);
    });
}

function overRequest({ worker, bytes }: Usage): number {
  return bytes - worker.requests.memoryBytes;
}

function priorityOf({ pod }: PodWorker): number {
  return pod.spec.priority ?? 0;
}
