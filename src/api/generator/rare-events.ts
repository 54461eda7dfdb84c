/**
 * Learns from sample runs which messages, writes and log lines are rare, and aims faults at them. Such an event belongs
 * to work that seldom happens, such as the installation of a snapshot, which a fault at a random time hardly ever meets.
 */

import type { Effect, MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import { weighted } from "../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { Fault, FaultPointSpec } from "../../engine/simulator/faults.ts";
import { noticeKindOf } from "../../engine/simulator/trace.ts";
import { type PrintedLine, wordsOf } from "../../engine/simulator/words.ts";
import { outageKindsOf, outageOf } from "../failovers.ts";
import type { FaultScope } from "../faults.ts";
import type { SampleObserver } from "./samples.ts";

/** A kind of event in the sample runs. */
export interface SeenEvent {
  readonly effect: FaultPointSpec["effect"];
  readonly words: readonly string[];
  readonly processes: Set<ProcessId>;
  /** The sample runs that have it. */
  readonly scenarios: Set<Scenario>;
  count: number;
}

const WORDS_MAX = 12;
/** A position in the words of events holds data if it has more words than this that occur in only one run. */
const VARIANTS_MAX = 24;
const WEIGHT_MAX = 10_000;

export class EventCounts {
  readonly #events = new Map<string, SeenEvent>();

  /** The events so far. Later runs do not change the result. */
  get events(): readonly SeenEvent[] {
    const groups = Map.groupBy([...this.#events.values()], ({ effect }) => effect);
    return [...groups.values()].flatMap((events) => withoutData(events, 0));
  }

  /** Returns an observer that counts the events of a run's fault phase, and then ends the run. */
  observerOf(scenario: Scenario, { ids }: FaultScope): SampleObserver {
    return ({ what, process }, world) => {
      const notice = noticeKindOf(what);
      if (notice === "heal") world.stopped = true;
      if (process === null || !ids.includes(process.id)) return;
      if (what.kind === "effect" && ["send", "persist", "note"].includes(what.effect.kind))
        this.#count(what.effect, process.id, scenario);
      if (what.kind === "step" || notice === "boot" || notice === "stepResult")
        for (const name of world.system.printedLines?.(process.state) ?? [])
          this.#count({ kind: "print", name }, process.id, scenario);
    };
  }

  #count(event: Effect<MachineTypes> | PrintedLine, process: ProcessId, scenario: Scenario): void {
    const words = wordsOf(event).slice(0, WORDS_MAX);
    const key = `${event.kind} ${words}`;
    const create = (): SeenEvent => ({
      effect: event.kind,
      words,
      processes: new Set(),
      scenarios: new Set(),
      count: 0,
    });
    const seen = this.#events.getOrInsertComputed(key, create);
    seen.processes.add(process);
    seen.scenarios.add(scenario);
    seen.count++;
  }
}

/**
 * Joins the events that differ only in random data, which would all seem rare.
 *
 * @param shared the number of first words that the events have in common
 */
function withoutData(events: readonly SeenEvent[], shared: number): readonly SeenEvent[] {
  if (events.length === 1) return [joined(events, WORDS_MAX)];
  const groups = [...Map.groupBy(events, ({ words }) => words[shared] ?? "").values()];
  const isOfOneRun = (group: readonly SeenEvent[]) => joined(group, 0).scenarios.size === 1;
  const unique = groups.filter(isOfOneRun);
  const isData = unique.length > VARIANTS_MAX;
  const kept = groups
    .filter((group) => !isData || !isOfOneRun(group))
    .flatMap((group) => withoutData(group, shared + 1));
  return isData ? [...kept, joined(unique.flat(), shared)] : kept;
}

function joined(events: readonly SeenEvent[], length: number): SeenEvent {
  return {
    effect: events[0]!.effect,
    words: events[0]!.words.slice(0, length),
    processes: new Set(events.flatMap(({ processes }) => [...processes])),
    scenarios: new Set(events.flatMap(({ scenarios }) => [...scenarios])),
    count: events.reduce((sum, { count }) => sum + count, 0),
  };
}

/** Chooses an event of the processes that may fail: the rarer, the more often. Returns null if they have none. */
export function rareEvent(events: readonly SeenEvent[], { ids }: FaultScope): Arbitrary<SeenEvent> | null {
  const own = events.filter(({ processes }) => ids.some((id) => processes.has(id)));
  const weightOf = ({ scenarios, count }: SeenEvent) => Math.ceil(WEIGHT_MAX / (scenarios.size * Math.sqrt(count)));
  return own.length === 0 ? null : weighted(...own.map((event) => [weightOf(event), event] as const));
}

/** Generates the moment right before or after one of the first occurrences of an event. */
export function pointAt(
  event: SeenEvent,
  { ids }: FaultScope,
): Arbitrary<FaultPointSpec & { readonly process: ProcessId }> {
  const { effect, words, processes, scenarios, count } = event;
  const usualCount = Math.ceil(count / scenarios.size / processes.size);
  return fc
    .record({
      process: fc.constantFrom(...ids.filter((id) => processes.has(id))),
      nth: fc.oneof(fc.constant(1), fc.integer({ min: 1, max: Math.min(5, usualCount) })),
      edge: effect === "print" ? fc.constant("after" as const) : fc.constantFrom("before", "after", "after"),
    })
    .map((point) => ({ effect, ...(words.length > 0 && { words }), ...point }));
}

/**
 * Generates a fault that waits for an event from `atMs` on. It mostly takes out the process that has the event.
 * Otherwise, or in addition, it takes out another one, which may be the partner in that work.
 */
export function faultsAt(event: SeenEvent, scope: FaultScope, atMs: number): Arbitrary<readonly Fault[]> {
  const { ids, roles = [], faultFreeRun, hasReliableProcesses } = scope;
  const kinds = outageKindsOf(scope.kinds);
  if (kinds.length === 0) return fc.constant([]);
  const outage = (target: string) =>
    fc
      .tuple(fc.constantFrom(...kinds), fc.constantFrom(...faultFreeRun.timersMs), fc.constantFrom(0.05, 0.5, 3))
      .map(([kind, timerMs, factor]) => outageOf(kind, target, atMs, Math.ceil(timerMs * factor)));
  const own = outage("self");
  const other = fc.constantFrom(...ids, ...roles).chain(outage);
  const faults = fc.oneof({ weight: 4, arbitrary: fc.tuple(own) }, fc.tuple(other), fc.tuple(other, own));
  return fc.tuple(faults, pointAt(event, scope)).map(([drawn, { process, ...anywhere }]) => {
    const on = hasReliableProcesses ? { process, ...anywhere } : anywhere;
    return drawn.map((fault) => ({ ...fault, on }));
  });
}
