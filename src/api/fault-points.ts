import type { MachineTypes, ProcessId } from "../../models/kernel/index.ts";
import type { EffectPoint } from "../engine/generators/fault-arbitrary.ts";
import { runAudited } from "../engine/harness/run/audit.ts";
import type { Scenario } from "../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../engine/harness/suite/suite.ts";
import type { TraceEntry, TraceSink } from "../engine/simulator/trace.ts";

/**
 * The sends, writes and timer durations observed in a preliminary run without faults. They determine where generated
 * faults are injected, and how long they last.
 */
export interface FaultFreeRun {
  /** The kinds of send and write that the processes performed. A fault at such a point finds an operation in flight. */
  readonly points: readonly EffectPoint[];
  /** Timer durations in milliseconds, one per order of magnitude. Faults last a fraction or a multiple of one. */
  readonly timersMs: readonly number[];
  /** For each process that has written, the times of its writes in milliseconds. */
  readonly writes?: ReadonlyMap<ProcessId, readonly number[]>;
  /** The number of events in the run. */
  readonly events?: number;
}

/**
 * The timer durations that are assumed if the tested system sets no timers. Generated faults last a fraction or a
 * multiple of one of them.
 */
const TIMERS_MS = [20, 200];

/**
 * Runs a fault-free scenario and records its sends, writes and timer durations.
 *
 * @param other a second sink that also gets the trace
 */
export function observeFaultFreeRun(suite: AnySuite, scenario: Scenario, other?: TraceSink): FaultFreeRun {
  const points = new Map<string, EffectPoint>();
  const timers: number[] = [];
  const writes = new Map<ProcessId, number[]>();
  const tell = (entry: TraceEntry<MachineTypes>) => {
    other?.tell(entry);
    const { what } = entry;
    if (what.kind !== "effect") return;
    const { effect } = what;
    if (effect.kind === "persist") writes.getOrInsert(entry.process!.id, []).push(Math.floor(entry.atUs / 1000));
    if (effect.kind === "setTimer") timers.push((effect.minUs + effect.maxUs) / 2000);
    const subject = effect.kind === "send" ? effect.message : effect.kind === "persist" ? effect.record : null;
    const detail = (subject as { readonly kind?: unknown } | null)?.kind;
    if (typeof detail === "string") points.set(`${effect.kind} ${detail}`, { effect: effect.kind, detail });
  };
  const { events } = runAudited({ ...suite, properties: [] }, scenario, { trace: { tell } });
  const timersMs = scalesOf(timers, scenario.phases.chaosMs / 4);
  return { points: [...points.values()], timersMs: timersMs.length > 0 ? timersMs : TIMERS_MS, writes, events };
}

/**
 * Adds further timer durations to those observed in a run without faults, from which the lengths of generated faults
 * are derived. Only one duration per scale is kept.
 */
export function withTimers(run: FaultFreeRun, timersMs: readonly number[]): FaultFreeRun {
  return { ...run, timersMs: scalesOf([...run.timersMs, ...timersMs], Number.POSITIVE_INFINITY) };
}

/**
 * Thins out durations to one per scale: in ascending order, keeps each one that is at least twice the last one kept.
 * Ignores very short durations and those above `maxMs`.
 */
export function scalesOf(durationsMs: readonly number[], maxMs: number): readonly number[] {
  const scales: number[] = [];
  for (const duration of [...durationsMs].sort((a, b) => a - b)) {
    if (duration < SHORTEST_MS || duration > maxMs) continue;
    if (duration >= 2 * (scales.at(-1) ?? 0)) scales.push(Math.round(duration));
  }
  return scales;
}

/** Timers shorter than this are ignored. They model the duration of I/O, not a timeout that the system has chosen. */
const SHORTEST_MS = 10;

/**
 * Returns a copy of each fault point (a kind of send or write at which a fault can be triggered) for each of the given
 * processes, so that faults affect only those processes.
 */
export function faultPointsIn(points: readonly EffectPoint[], processes: readonly ProcessId[]): readonly EffectPoint[] {
  return points.flatMap((point) => processes.map((process) => ({ ...point, process })));
}
