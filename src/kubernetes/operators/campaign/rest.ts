/** Whether an operator has come to rest. */
import type { Micros } from "../../../../models/kernel/index.ts";
import type { Pod } from "../../../../models/machinery/kinds/index.ts";
import { describeWrite } from "./faults.ts";
import type { RecordedWrite, Recorder } from "./recorder.ts";

/** More writes than this in a row to one object are a loop that only the time limit would end. */
const LOOP_WRITES = 100;
const LOOP_US = 10_000_000;
/** Writes in one second that change nothing but a time stamp. Fewer may be a heartbeat. */
const HEARTBEATS_MAX = 3;
/** Longer than a restart and the wait for a lease. */
const RESTART_US = 40_000_000;

/** A fault-free run outlasts shorter delays anyway. */
const LONG_DELAY_SECONDS = 20;

/** How long the probes of a pod may keep it from being ready, if they begin late; otherwise 0. */
export function probeDelayUs({ spec }: Pod): Micros {
  const delays = spec.containers.map(({ startupProbe, readinessProbe }) => {
    const late = [startupProbe, readinessProbe].filter((one) => (one?.initialDelaySeconds ?? 0) >= LONG_DELAY_SECONDS);
    return late.reduce((sum, one) => sum + one!.initialDelaySeconds! + (one!.periodSeconds ?? 10), 0);
  });
  return Math.max(0, ...delays) * 1_000_000;
}

/** Says how the operator is caught in a loop of writes, each of which causes the next; null if it is not. */
export function hotLoopIn(writes: readonly RecordedWrite[]): string | null {
  const last = writes.at(-1);
  if (last === undefined || last.nth < LOOP_WRITES) return null;
  const name = describeWrite(last);
  const same = writes.filter((write) => write.atUs > last.atUs - LOOP_US && describeWrite(write) === name);
  return same.length < LOOP_WRITES ? null : `the operator repeats "${name}" ${same.length} times within 10 s`;
}

/**
 * Why the operator is not at rest, or null.
 *
 * @param quietUs for how long it must not have changed anything
 */
export function unrestOf({ writes, errors }: Recorder, now: Micros, quietUs: Micros): string | null {
  const recent = writes.slice(writes.findLastIndex(({ atUs }) => atUs <= now - quietUs) + 1);
  const isBusy = recent.filter(({ atUs }) => atUs > now - 1_000_000).length > HEARTBEATS_MAX;
  const write = recent.findLast(({ isVisible }) => isVisible || isBusy);
  if (write !== undefined) return `the operator still changes objects, last by "${describeWrite(write)}"`;
  const exit = errors.get("exit");
  return exit !== undefined && exit.count > 2 && exit.atUs > now - RESTART_US ? `the operator ${exit.text}` : null;
}
