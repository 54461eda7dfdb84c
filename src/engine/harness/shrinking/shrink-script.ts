/** Simpler versions of a scenario whose schedule is a script. */
import type { MachineTypes } from "../../../../models/kernel/index.ts";
import { ScriptPlayer } from "../../simulator/script/player.ts";
import { ScriptRecorder } from "../../simulator/script/recorder.ts";
import type { Script, ScriptEvent } from "../../simulator/script/schema.ts";
import type { Operation, Scenario } from "../suite/scenario.ts";

export type ScriptedScenario = Scenario & { readonly schedule: Script };

export function isScripted(scenario: Scenario): scenario is ScriptedScenario {
  return scenario.schedule.kind === "script";
}

/** An event of a script, with the operation that it performs. */
export interface ScriptLine {
  readonly event: ScriptEvent;
  readonly operation: Operation | undefined;
}

export function linesOf({ schedule, workload }: ScriptedScenario, events = schedule.events): readonly ScriptLine[] {
  return events.map((event) => ({ event, operation: event.kind === "operation" ? workload[event.index] : undefined }));
}

/** Returns the operations that no event of the script performs. They happen at their `atMs`. */
export function timedOperationsOf(scenario: ScriptedScenario): readonly Operation[] {
  const performed = new Set(linesOf(scenario).map(({ operation }) => operation));
  return scenario.workload.filter((operation) => !performed.has(operation));
}

/**
 * Returns the scenario with other events. The workload loses the operations that only removed events perform.
 *
 * Request ids follow from positions in the workload, so a removed operation changes the ids of later ones.
 */
export function withLines(
  scenario: ScriptedScenario,
  lines: readonly ScriptLine[],
  timed = timedOperationsOf(scenario),
): ScriptedScenario {
  const workload: Operation[] = [];
  const events = lines.map(({ event, operation }) =>
    event.kind === "operation" && operation !== undefined ? { ...event, index: workload.push(operation) - 1 } : event,
  );
  workload.push(...timed);
  return { ...scenario, workload, schedule: { ...scenario.schedule, events } };
}

/**
 * Returns the scenario with some operations omitted or moved. A moved one leaves the script, and happens at its time.
 *
 * @param edit returns the operation itself, a copy with another time, or null to omit it
 */
export function withEditedOperations(
  scenario: ScriptedScenario,
  edit: (operation: Operation, index: number) => Operation | null,
): ScriptedScenario {
  const edited = scenario.workload.map(edit);
  const lines = linesOf(scenario).filter(({ operation }) => operation === undefined || edited.includes(operation));
  const timed = edited.filter(
    (one): one is Operation => one !== null && !lines.some(({ operation }) => operation === one),
  );
  const chaosMs = Math.max(scenario.phases.chaosMs, ...[...timed, ...scenario.faults].map(({ atMs }) => atMs));
  return { ...withLines(scenario, lines, timed), phases: { ...scenario.phases, chaosMs } };
}

/**
 * Returns a director that plays a script. After the run, `played` returns the scenario with the events that the run
 * has really taken, and with the messages that they have really delivered.
 */
export function recorderOf(scenario: ScriptedScenario) {
  const director = new ScriptRecorder<MachineTypes>(new ScriptPlayer(scenario.schedule.events, scenario.workload));
  return { director, played: () => withLines(scenario, linesOf(scenario, director.events)) };
}

/** Returns the lines with the waits at `i` and `i + 1` as one, or null if these are not both waits. */
export function withWaitsJoined(lines: readonly ScriptLine[], i: number): readonly ScriptLine[] | null {
  const one = lines[i]?.event;
  const next = lines[i + 1]?.event;
  if (one?.kind !== "wait" || next?.kind !== "wait") return null;
  const ms = Math.round((one.ms + next.ms) * 1000) / 1000;
  return lines.toSpliced(i, 2, { event: { kind: "wait", ms }, operation: undefined });
}

/** Yields simpler versions of an event, the largest changes first. */
export function* simplerEvents(event: ScriptEvent, allows: Script["allows"]): Iterable<ScriptEvent> {
  if ("interruptedBy" in event && event.interruptedBy !== undefined) {
    const { interruptedBy: crash, ...plain } = event;
    yield plain;
    for (const simpler of simplerCrashes(crash, allows)) yield { ...plain, interruptedBy: simpler };
  }
  if (event.kind === "crash") yield* simplerCrashes(event, allows);
  if (event.kind !== "wait") return;
  for (const unit of [1000, 100, 10, 1])
    for (const ms of [Math.floor(event.ms / unit) * unit, Math.ceil(event.ms / unit) * unit])
      if (ms > 0 && String(ms).replace(/0+$/, "").length < String(event.ms).replace(/0+$/, "").length)
        yield { ...event, ms };
}

/** A crash that needs no lost write becomes a kill. */
function* simplerCrashes<
  Crash extends { readonly kind: string; readonly keep?: number; readonly keepByFile?: unknown },
>(crash: Crash, allows: Script["allows"]): Iterable<Crash> {
  if (crash.kind !== "crash") return;
  const { keep = 0, keepByFile, ...rest } = crash;
  if (allows.includes("kill")) yield { ...rest, kind: "kill" } as Crash;
  if (keep > 0 || keepByFile !== undefined) yield rest as Crash;
  for (const less of [1, 2, 3]) if (less < keep) yield { ...crash, keep: less };
}
