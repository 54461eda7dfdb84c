/**
 * Checks liveness: from every state of a search, once the disturbances end, every fair execution makes the conditions
 * true and keeps them true. An execution is fair if no message and no timer waits in it for ever (weak fairness).
 */

import { type Remark, remark } from "../checkers/remarks.ts";
import { allowedBy } from "../simulator/script/schema.ts";
import { circulatingMessages } from "./circulation.ts";
import { isTimely, type Path } from "./counterexample.ts";
import { cyclicComponents, edgesTo, type Graph } from "./cycles.ts";
import type { FailureState } from "./failures.ts";
import { endComponents } from "./fair-choices.ts";
import { Inboxes } from "./inboxes.ts";
import type { CandidateViolation } from "./judge.ts";
import type { MemoryMeter } from "./pool.ts";
import type { Message } from "./processes.ts";
import { chainTo, growingPartOf, type SafetySearch, type SearchContext } from "./safety.ts";
import { COLUMN, inboxColumn, localColumn, type Move, type Rules, StateSpace } from "./state-space.ts";
import { StateStore } from "./state-store.ts";
import type { Symmetry } from "./symmetry.ts";
import { SearchRestart, SearchStop } from "./types.ts";
import { Zones } from "./zones.ts";

type Phase = Exclude<Rules["phase"], "disturbed">;

export type LivenessResult =
  | { readonly kind: "holds"; readonly remarks: readonly Remark[] }
  | { readonly kind: "violated" }
  /** `property` is null if the reason concerns all liveness properties. */
  | { readonly kind: "unsure"; readonly property: string | null; readonly reason: string };

/** Messages can circle for ever, so that timers which wait for a quiet network would never fire. */
type Busy = { readonly kind: "busy" };

/** The states after the faults do not end, although nothing is pending in the latest ones. */
type Endless = { readonly kind: "endless"; readonly reason: string };

interface Setting extends SearchContext {
  /**
   * Like `confirm`, for a run on which a pass relies. If the run has no verdict, liveness is not verified. If it has
   * skipped events, it says nothing about the end of the path.
   */
  mustConverge(path: Path): "violated" | "converged" | "skipped";
  readonly safety: SafetySearch;
  readonly ids: readonly string[];
  readonly meter: MemoryMeter;
  readonly bytesMax: number;
  readonly statesMax: number;
  readonly symmetry: Symmetry | null;
  /** Whether a field that keeps growing ends the search. With an `identity`, such a field may not be a part of the state. */
  readonly watchesGrowth: boolean;
}

const FAIRNESS = {
  eager: remark("verify/fairness"),
  patient: remark("verify/prompt-messages"),
  ordered: remark("verify/prompt-messages", "", "; with a bound on messages or deviations, in one fixed order"),
} as const;

const NOT_FOLLOWED: LivenessResult = {
  kind: "unsure",
  property: null,
  reason: "the simulator could not reach a state of the search, so only run can check liveness from there",
};

/** The number of new states that may follow from one state before the search looks for a field that keeps growing. */
const FIRST_LOOK = 1024;
/** How often a field must have grown for the search to give up, without and with the durations of timers. */
const GROWTHS_MAX = { untimed: 12, timed: 24 };
/** The estimated size of an edge, while its region is explored. */
const EDGE_BYTES = 80;
/** The number of states that cost as much as one run in the simulator. */
const STATES_PER_RUN = 200;
/** The number of unconfirmed cycles after which the timed check gives up. */
const DOUBTS_MAX = 20;

export function checkLiveness(setting: Setting): LivenessResult {
  const { bounds, timeline } = setting.safety.space.rules;
  if (timeline !== null) return checkByRuns(setting, "the time keeps growing");
  try {
    return checkByCycles(setting);
  } catch (error) {
    // Elections branch too fast for a search to notice their growing terms.
    if (!(error instanceof SearchStop) || error.end !== "size" || bounds.deviations === undefined) throw error;
    return checkByRuns(setting, "the states after the faults are too many");
  }
}

/**
 * Tries the cheapest model of time first, in which any timer may fire once all messages have arrived. That allows more
 * than real time does, so a pass is valid. If it finds a cycle that the simulator does not confirm, or does not end, the
 * timers get their durations.
 */
function checkByCycles(setting: Setting): LivenessResult {
  const { bounds, allowed, processes } = setting.safety.space.rules;
  // With a bound on messages or deviations, the orders after the faults would be far more than all states before.
  const phase =
    bounds.messages === "unlimited" && (bounds.deviations ?? "unlimited") === "unlimited" ? "patient" : "ordered";
  const circulating = allowed.loss === undefined ? new Set<Message>() : circulatingMessages(processes);
  let result = new FairSearch(setting, circulating, phase, false).run();
  if (result.kind === "unsure" || result.kind === "endless") {
    // Interchangeable processes may still have timers of different durations.
    if (setting.symmetry !== null) throw new SearchRestart({ usesSymmetry: false });
    result = new FairSearch(setting, circulating, phase, true).run();
  }
  if (result.kind === "busy") result = new FairSearch(setting, circulating, "eager", false).run();
  return result.kind === "endless" ? checkByRuns(setting, result.reason) : (result as LivenessResult);
}

/** Without cycles, liveness can only be bounded: from each combination of the processes' states, a run must converge. */
function checkByRuns(
  { safety, meter, bytesMax, statesMax, mustConverge, poll }: Setting,
  reason: string,
): LivenessResult {
  const { space, store } = safety;
  const { tracks, allowed, zones, timeline } = space.rules;
  const columns: number[] = [COLUMN.history, ...tracks.filter((one) => one.outlastsFaults).map(({ column }) => column)];
  for (let process = 0; process < space.count; process++)
    columns.push(localColumn(process), ...(allowed.loss === undefined ? [inboxColumn(process)] : []));
  const starts = new StateStore(columns.length, meter, bytesMax);
  const startOf = Int32Array.from({ length: store.size }, (_, index) => {
    if (starts.size * STATES_PER_RUN > statesMax) throw new SearchStop("size");
    const row = store.load(index);
    return starts.add(
      Int32Array.from(columns, (column) => row[column]!),
      index,
    );
  });
  /** The starts that no run has reached yet, each with whether time allows some path to it. */
  const open = new Map<number, boolean>();
  for (const [index, start] of startOf.entries()) {
    const isFirst = starts.parentOf(start) === index;
    if (!isFirst && !open.has(start)) continue;
    poll(start);
    const path = safety.pathTo(index);
    // On an untimely path, a deadline forces other events, even if the run skips none.
    const isPossible = isTimely(path, space.rules);
    if (!isFirst && !isPossible) continue;
    let isReached = isPossible;
    for (const ending of endingsOf(safety, index)) {
      const end = mustConverge({ ...path, disturbed: path.moves.length, stayDown: ending?.lost });
      if (end === "violated") return { kind: "violated" };
      isReached &&= end === "converged";
    }
    if (isReached) open.delete(start);
    else open.set(start, isPossible);
  }
  // A search without time keeps only the shortest path to a state, although time may allow a longer one.
  if (open.size > 0 && (zones ?? timeline) === null) throw new SearchRestart({ isTimed: true, usesSymmetry: false });
  if ([...open.values()].includes(true)) return NOT_FOLLOWED;
  const byRuns = remark("verify/liveness-by-runs", "", reason);
  return { kind: "holds", remarks: [byRuns, ...(open.size > 0 ? [remark("verify/untimely-states")] : [])] };
}

/** Returns the choices of the processes that stay down after a state. Without failure assumptions, null is the only one. */
function endingsOf({ space, store }: SafetySearch, index: number): readonly (FailureState | null)[] {
  return space.rules.failures?.endingsOf(space, store.load(index)) ?? [null];
}

/** The states that follow from one start and from no earlier one. Their indexes begin at `first`. */
interface Region extends Graph {
  readonly first: number;
  readonly moves: readonly Move[];
  /** The nodes that have no edges only because they lie outside the constraint. */
  readonly outside: ReadonlySet<number>;
}

class FairSearch {
  readonly #setting: Setting;
  readonly #space: StateSpace;
  readonly #store: StateStore;
  readonly #isTimed: boolean;
  /** For each process and each inbox of the disturbed phase, the id of the inbox that is left of it. */
  readonly #leftOf: number[][];
  readonly #circulating: ReadonlySet<Message>;
  #doubt: LivenessResult | null = null;
  #doubts = 0;
  /** Whether a run has missed a state outside the constraint, to which time may allow another path. */
  #hasUnreachedState = false;

  constructor(setting: Setting, circulating: ReadonlySet<Message>, phase: Phase, isTimed: boolean) {
    const { safety, meter, bytesMax } = setting;
    const { rules, count, columns } = safety.space;
    this.#setting = setting;
    this.#circulating = circulating;
    this.#isTimed = isTimed;
    this.#space = new StateSpace({
      ...rules,
      phase,
      // A move that changes nothing still counts for fairness.
      hasAllSteps: true,
      allowed: allowedBy([]),
      bounds: { requests: 0, timers: "unlimited", crashes: 0, duplicates: 0, messages: "unlimited" },
      inboxes: new Inboxes("reliable", count, meter),
      zones: isTimed ? new Zones(meter) : null,
    });
    this.#store = new StateStore(columns, meter, bytesMax);
    this.#leftOf = setting.ids.map(() => []);
  }

  run(): LivenessResult | Busy | Endless {
    try {
      return this.#exploreAll();
    } catch (error) {
      // A cycle that seems to violate a property is still reported, even if the search is too large to finish.
      if (error instanceof SearchStop && error.end === "size" && this.#doubt !== null) return this.#doubt;
      throw error;
    }
  }

  #exploreAll(): LivenessResult | Busy | Endless {
    const { safety } = this.#setting;
    const start = new Int32Array(this.#space.columns);
    for (let index = 0; index < safety.store.size; index++) {
      if (index % 256 === 0) this.#poll(0);
      for (const ending of endingsOf(safety, index))
        for (const kept of this.#survivorsOf(safety.store.load(index))) {
          const first = this.#store.size;
          this.#startOf(safety.store.load(index), kept, start);
          if (ending !== null) start[safety.space.rules.failures!.column] = ending.id;
          this.#store.add(start, -1 - index);
          const result = this.#store.size === first ? null : this.#explore(first);
          if (result !== null) return result;
        }
    }
    if (this.#hasUnreachedState && this.#doubt === null)
      return this.#isTimed ? { kind: "endless", reason: "executions leave the constraint" } : NOT_FOLLOWED;
    const remarks = [
      FAIRNESS[this.#space.rules.phase as Phase],
      ...(this.#isTimed ? [remark("verify/timed-liveness")] : []),
      ...(this.#circulating.size > 0 ? [remark("verify/circulating-messages")] : []),
    ];
    return this.#doubt ?? { kind: "holds", remarks };
  }

  /**
   * Returns the choices of messages that a lossy network keeps when the disturbances end. Mostly it need keep none,
   * because a path that delivers messages until the network is quiet leads to another state of the disturbed phase.
   * That does not cover messages that circulate for ever.
   */
  #survivorsOf(row: Int32Array): readonly (readonly Message[])[] {
    if (this.#circulating.size === 0) return [[]];
    const all = this.#setting.safety.space.inFlight(row).filter((message) => this.#circulating.has(message));
    return [[], ...all.flatMap((one, i) => [[one], ...all.slice(i + 1).map((other) => [one, other])])];
  }

  #poll(edges: number): void {
    const { meter, bytesMax, statesMax, poll } = this.#setting;
    if (meter.bytes + edges * EDGE_BYTES > bytesMax) throw new SearchStop("memory");
    if (this.#store.size > statesMax) throw new SearchStop("size");
    poll(this.#store.size);
  }

  /**
   * Writes into `start` the state in which the disturbances end. Each timer has any part of its duration left.
   *
   * @param kept the messages that are not lost, if messages can be
   */
  #startOf(row: Int32Array, kept: readonly Message[], start: Int32Array): void {
    const space = this.#space;
    const disturbed = this.#setting.safety.space;
    const mayLose = disturbed.rules.allowed.loss !== undefined;
    const isOwn = ({ from, process }: Message) => from === process;
    start.fill(0);
    start[COLUMN.history] = row[COLUMN.history]!;
    for (const { column, outlastsFaults } of space.rules.tracks) if (outlastsFaults) start[column] = row[column]!;
    for (let process = 0; process < space.count; process++) {
      const { id, messages } = disturbed.inboxOf(row, process);
      const left = this.#leftOf[process]!;
      left[id] ??= space.rules.inboxes.of(process, mayLose ? messages.filter(isOwn) : messages).id;
      start[localColumn(process)] = row[localColumn(process)]!;
      start[inboxColumn(process)] = left[id];
    }
    for (const message of kept) {
      const { process } = message;
      const { messages } = space.inboxOf(start, process);
      start[inboxColumn(process)] = space.rules.inboxes.of(process, [...messages, message]).id;
    }
    const { zones } = space.rules;
    if (zones !== null)
      start[COLUMN.zone] = zones.starting(space.deadlinesOf(start).map((one) => ({ ...one, minUs: 0 }))).id;
  }

  /** Explores all that follows from a new start. Returns null to go on with the next one. */
  #explore(first: number): LivenessResult | Busy | Endless | null {
    const store = this.#store;
    const { confirm, ids, judge } = this.#setting;
    const region = {
      first,
      starts: [] as number[],
      targets: [] as number[],
      moves: [] as Move[],
      outside: new Set<number>(),
    };
    for (let at = first, look = FIRST_LOOK; at < store.size; at++) {
      if (at % 256 === 0) this.#poll(region.moves.length);
      if (at - first === look && this.#setting.watchesGrowth) {
        look *= 2;
        const part = growingPartOf(this.#space, store, at, ids, GROWTHS_MAX[this.#isTimed ? "timed" : "untimed"]);
        if (part !== null && confirm(this.#pathTo(first, region))) return { kind: "violated" };
        if (part !== null) return this.#resultOfGrowth(at, `${part} keeps growing after the faults`);
      }
      region.starts.push(region.targets.length);
      if (!judge.isInScope(this.#space, store.load(at))) {
        // An execution that leaves the constraint has no cycle, so a run must show that it still converges.
        region.outside.add(at - first);
        if (this.#isPending(at) && this.#isViolatedInRun(this.#pathTo(at, region))) return { kind: "violated" };
        continue;
      }
      let failing = null as Move | null;
      this.#space.expand(store.load(at), 0, (next, local, stimulus, outcome) => {
        if (outcome.failure !== null) failing ??= { local, stimulus, outcome };
        region.targets.push(outcome.failure === null ? store.add(next, at) - first : -1);
        region.moves.push({ local, stimulus, outcome });
      });
      if (failing === null) continue;
      const path = this.#pathTo(at, region);
      if (confirm({ ...path, moves: [...path.moves, failing] })) return { kind: "violated" };
      return {
        kind: "unsure",
        property: null,
        reason: `a step throws, but not in the simulator: ${failing.outcome.failure}`,
      };
    }
    region.starts.push(region.targets.length);
    return this.#judge(region);
  }

  #isViolatedInRun(path: Path): boolean {
    const { mustConverge, safety } = this.#setting;
    const end = mustConverge(path);
    this.#hasUnreachedState ||= end === "skipped" || !isTimely(path, safety.space.rules);
    return end === "violated";
  }

  #isPending(index: number): boolean {
    const { judge } = this.#setting;
    return [undefined, ...judge.recurring].some(
      (id) => judge.pending(this.#space, this.#store.load(index), id) !== null,
    );
  }

  /** Growth is harmless if the properties hold in the later half of the path to a state. Otherwise it may be a livelock. */
  #resultOfGrowth(index: number, reason: string): LivenessResult | Endless {
    const { judge } = this.#setting;
    const chain = chainTo(this.#store, index);
    const later = chain.slice(chain.length >> 1);
    const holds = (at: number, id?: string) => judge.pending(this.#space, this.#store.load(at), id) === null;
    const isHarmless =
      later.every((at) => holds(at)) && judge.recurring.every((id) => later.some((at) => holds(at, id)));
    return isHarmless ? { kind: "endless", reason } : { kind: "unsure", property: null, reason };
  }

  #judge(region: Region): LivenessResult | Busy | null {
    const { first, starts } = region;
    const rowOf = (node: number) => this.#store.load(first + node);
    const { judge } = this.#setting;
    const components = cyclicComponents(region, () => true);
    const { phase } = this.#space.rules;
    if (phase !== "eager" && components.length > 0) {
      const circling = cyclicComponents(region, (node) => !this.#space.isQuiet(rowOf(node))).flat();
      if (circling.some((node) => phase === "ordered" || this.#space.deadlinesOf(rowOf(node)).length > 0))
        return { kind: "busy" };
    }
    const ends: number[][] = [];
    for (let node = 0; node + 1 < starts.length; node++)
      if (starts[node] === starts[node + 1] && !region.outside.has(node)) ends.push([node]);
    let result = this.#tryComponents(region, components, ends);
    for (const id of judge.recurring) {
      // Such a property is violated only by a cycle in all of whose states it is pending.
      const open = new Set(components.flat().filter((node) => judge.pending(this.#space, rowOf(node), id) !== null));
      const isOpen = (node: number) => open.has(node);
      result ??= this.#tryComponents(region, cyclicComponents(region, isOpen), ends, id);
    }
    return result;
  }

  #tryComponents(region: Region, cyclic: number[][], ends: number[][], recurring?: string): LivenessResult | null {
    const { graph, components } = endComponents(region, cyclic);
    const rowOf = (node: number) => this.#store.load(region.first + node);
    const pending = (row: Int32Array) => this.#setting.judge.pending(this.#space, row, recurring);
    for (const component of [...components, ...ends].sort((a, b) => a[0]! - b[0]!)) {
      component.sort((a, b) => a - b);
      for (const node of component) {
        const candidate = pending(rowOf(node));
        if (candidate === null) this.#setting.symmetry?.live.check(rowOf(node), pending);
        if (candidate === null) continue;
        const loop = this.#fairLoop(graph, new Set(component), node);
        const result = loop && this.#tryLoop(region, loop, node, candidate);
        if (result !== null) return result;
        break;
      }
    }
    return null;
  }

  /** Handles a state in which a condition is false, and to which an execution may return for ever. */
  #tryLoop(region: Region, loop: readonly Move[], bad: number, candidate: CandidateViolation): LivenessResult | null {
    const { confirm, collect } = this.#setting;
    const path = this.#pathTo(region.first + bad, region);
    if (collect !== null) return collect(candidate, { ...path, loop }) ? { kind: "violated" } : null;
    // The first round belongs to the script, where a message of the cycle can still be a duplicate.
    if (confirm(path) || (loop.length > 0 && confirm({ ...path, moves: [...path.moves, ...loop], loop })))
      return { kind: "violated" };
    const reason = `a fair cycle of ${loop.length} events keeps making it false, but the simulator leaves that cycle or does not see it (${candidate.explanation})`;
    this.#doubt ??= { kind: "unsure", property: candidate.property, reason };
    return !this.#isTimed || ++this.#doubts === DOUBTS_MAX ? this.#doubt : null;
  }

  /** Returns a fair cycle through a state of a component, or null if there is none. A state without moves has an empty one. */
  #fairLoop(region: Region, component: ReadonlySet<number>, from: number): readonly Move[] | null {
    const { starts, targets, moves, first } = region;
    const tasksOf = (node: number) => this.#tasksIn(this.#store.load(first + node));
    // Time cannot leave a component that has no exit, so an execution stays in it, whatever waits there.
    const isClosed = [...component].every((node) =>
      targets.slice(starts[node], starts[node + 1]).every((to) => component.has(to)),
    );
    const edges: number[] = [];
    const end = () => (edges.length === 0 ? from : targets[edges.at(-1)!]!);
    for (const task of tasksOf(from)) {
      const ends = (edge: number) =>
        tasksDoneBy(moves[edge]!).includes(task) || !tasksOf(targets[edge]!).includes(task);
      if (edges.some(ends)) continue;
      const more = edgesTo(region, component, end(), ends);
      if (more.length === 0 && !isClosed) return null;
      edges.push(...more);
    }
    if (end() !== from || edges.length === 0)
      edges.push(...edgesTo(region, component, end(), (edge) => targets[edge] === from));
    return edges.map((edge) => moves[edge]!);
  }

  /** Returns the names of the timers that are set, and of the links that carry a message. */
  #tasksIn(row: Int32Array): readonly string[] {
    return this.#setting.ids.flatMap((_, process) => [
      ...this.#space.localOf(row, process).timers.map(({ name }) => `${process} ${name}`),
      ...this.#space.inboxOf(row, process).messages.map(({ from }) => `${from}>${process}`),
    ]);
  }

  #pathTo(index: number, { first, starts, targets, moves }: Region): Path {
    const { safety } = this.#setting;
    const chain = chainTo(this.#store, index);
    const { boots, moves: before } = safety.pathTo(-1 - this.#store.parentOf(first));
    const after = chain.slice(1).map((at, i) => moves[targets.indexOf(at - first, starts[chain[i]! - first])]!);
    const kept = this.#space.inFlight(this.#store.load(first));
    const stayDown = this.#space.rules.failures?.stateIn(this.#store.load(first)).lost;
    return { boots, moves: [...before, ...after], disturbed: before.length, kept, stayDown };
  }
}

/** A move ends the wait of the message that it delivers, of the timer that fires, and of the timers that it sets again. */
function tasksDoneBy({ stimulus, outcome }: Move): readonly string[] {
  const { process } = stimulus;
  const timers = [...outcome.started, ...(stimulus.kind === "timer" ? [stimulus.name] : [])];
  return [
    ...timers.map((name) => `${process} ${name}`),
    ...(stimulus.kind === "message" ? [`${stimulus.from}>${process}`] : []),
  ];
}
