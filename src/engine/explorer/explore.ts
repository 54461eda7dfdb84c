/** Explores all states of a system within bounds. */

import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { ObligationCounts } from "../checkers/obligations.ts";
import type { Property } from "../checkers/property.ts";
import { type Remark, remark, remarkFieldsOf } from "../checkers/remarks.ts";
import { joinNames } from "../narration/text.ts";
import { STAY_DOWN } from "../simulator/failures.ts";
import { type Allowed, allowedBy, beyondScripts, type FoundScript } from "../simulator/script/schema.ts";
import type { System } from "../simulator/system.ts";
import { Connections } from "./connections.ts";
import { eventOf, eventsOf, type Path } from "./counterexample.ts";
import { Deviations } from "./deviations.ts";
import { Failures } from "./failures.ts";
import { Folds } from "./folds.ts";
import { growingField } from "./growth.ts";
import { Histories } from "./histories.ts";
import { Inboxes, type NetworkKind } from "./inboxes.ts";
import { type CandidateViolation, Judge } from "./judge.ts";
import { checkLiveness } from "./liveness.ts";
import { MemoryMeter } from "./pool.ts";
import { type Local, Processes, type Stimulus } from "./processes.ts";
import { EXCEPTION, SafetySearch, type SearchContext } from "./safety.ts";
import { localColumn, StateSpace } from "./state-space.ts";
import { StateStore } from "./state-store.ts";
import { Symmetry } from "./symmetry.ts";
import { Timeline } from "./timeline.ts";
import type { Track } from "./tracks.ts";
import {
  BOUND_NAMES,
  type Bounds,
  type Exploration,
  limitOf,
  type Precision,
  type Search,
  SearchRestart,
  SearchStop,
} from "./types.ts";
import { Zones } from "./zones.ts";

/** A path as the simulator can run it. */
export type Scripted<Op> = [script: FoundScript, workload: readonly Op[]];

export interface ExploreOptions<Op> {
  /** Creates the system. Its machines must not change their arguments. */
  system(): System<MachineTypes>;
  readonly properties: readonly Property<MachineTypes>[];
  readonly exploration: Exploration<Op>;
  readonly bounds: Bounds;
  /** Whether the search may cover unlimited duplicates instead of the bound, if the machine's states allow that. */
  readonly mayExceedDuplicates: boolean;
  readonly bytesMax: number;
  readonly statesMax: number;
  /** Runs a script in the simulator, and returns whether it violates a property there. */
  confirm(script: FoundScript, workload: readonly Op[]): boolean;
  /** Tells of the last run of `confirm` why it has no verdict, and whether it has skipped events of its script. */
  lastRun?(): { readonly undecided: string | null; readonly hasSkipped: boolean };
  /**
   * If set, gets the path to each state that violates a property, and a function that returns its script. The simulator
   * is not asked, and the search goes on.
   */
  readonly collect?: ((candidate: CandidateViolation, path: Path, scriptOf: () => Scripted<Op>) => void) | undefined;
  /** The number of calls of `collect` after which the search ends as `violated`. By default, there is no limit. */
  readonly collectedMax?: number;
  /** Whether one of those scripts has reached a `sometimes` property. */
  isReached(this: void, id: string): boolean;
  /** Runs a script only to look for a breach of the machine contract, such as data outside the state. */
  audit(script: FoundScript, workload: readonly Op[]): void;
  /** Called often, with the number of states so far. Returns false when the time is up. */
  goesOn(states: number): boolean;
  /** Called as often. If it returns true, the search stops as too large. */
  isEndless?(states: number): boolean;
}

export interface Explored {
  readonly search: Search;
  /** The ids of the properties that have called `reach`. */
  readonly reached: readonly string[];
  /** Whether some process has reacted to a message, a timer or a request within the bounds. */
  readonly hasReaction: boolean;
  /** Whether there are several processes, but no message has arrived within the bounds. */
  readonly isSilent: boolean;
  readonly obligations?: ObligationCounts | undefined;
  /** The faults that only some searches have, and whose effects this one has covered. */
  readonly faults: readonly string[];
  /** How many distinct steps have received each kind of message, or have emitted each note. */
  readonly rules: ReadonlyMap<string, number>;
}

/** The paths to these states are audited. Each is given by its position among all states, from 0 to 1. */
const AUDITED_SHARES = [0.5, 0.75, 1];

/** A message that changes its receiver this many times in a row is assumed to do so for ever. */
const REPEATS_MAX = 8;

/** The most states for the liveness of bounds within which no message arrives. */
const SILENT_STATES_MAX = 2500;

/** Explores with the cheapest settings, and starts again whenever they turn out to be too coarse. */
export function explore<Op>(options: ExploreOptions<Op>): Explored {
  let precision: Precision = {
    hasHistory: false,
    hasBoots: false,
    hasAllSteps: false,
    hasAliases: false,
    isTimed: false,
    hasClock: false,
    hasSends: false,
    usesSymmetry: options.exploration.symmetric.length > 0,
    hasAllDuplicates: options.mayExceedDuplicates || options.bounds.duplicates === "unlimited",
  };
  const remarks: Remark[] = [];
  for (;;) {
    try {
      return new Attempt(options, precision, remarks).run();
    } catch (error) {
      if (!(error instanceof SearchRestart)) throw error;
      precision = { ...precision, ...error.change };
      if (error.remark !== undefined) remarks.push(error.remark);
    }
  }
}

class Attempt<Op> {
  readonly #options: ExploreOptions<Op>;
  readonly #precision: Precision;
  readonly #remarks: Remark[];
  readonly #meter = new MemoryMeter();
  readonly #ids: readonly string[];
  readonly #space: StateSpace;
  readonly #judge: Judge;
  #symmetry: Symmetry | null = null;
  #safety: SafetySearch | null = null;
  /** Whether the search is complete for safety, and has gone on to liveness. */
  #isSafe = false;

  constructor(options: ExploreOptions<Op>, precision: Precision, remarks: readonly Remark[]) {
    const { exploration, properties } = options;
    const system = options.system();
    const meter = this.#meter;
    const ids = system.processes.map(({ id }) => id);
    const allowed = allowedBy(exploration.faults, exploration.isTcp);
    const isConnected = system.connected?.(ids[0]!, ids.at(-1)!) === true;
    // The monitors get a system of their own, so that they cannot take the exceptions of the explored machines.
    this.#judge = new Judge(options.system().processes, properties, exploration);
    const deviations = limitOf(options.bounds.deviations);
    const isOrderly = deviations < Number.POSITIVE_INFINITY;
    // The tracks that rule moves out come first, so that no monitor sees such a move.
    const tracks: Track[] = [];
    const nextColumn = () => localColumn(ids.length) + tracks.length;
    if (isOrderly) tracks.push(new Deviations(nextColumn(), deviations, meter));
    const timeline = precision.hasClock ? new Timeline(nextColumn(), meter, exploration.clockStepsMs) : null;
    if (timeline !== null) tracks.push(timeline);
    const failures =
      system.failures && options.bounds.crashes !== 0 ? new Failures(nextColumn(), system.failures, ids, meter) : null;
    if (failures !== null) tracks.push(failures);
    const connections = exploration.isTcp === true ? new Connections(nextColumn(), ids.length, meter) : null;
    if (connections !== null) tracks.push(connections);
    const memories = this.#judge.createTracks(nextColumn(), meter);
    tracks.push(...memories);
    const hasSends = memories.some(({ seesAllDeliveries }) => seesAllDeliveries);
    if (hasSends !== precision.hasSends) throw new SearchRestart({ hasSends });
    // Each duplicate would read a later time, or put another answer in flight.
    if ((hasSends || timeline !== null) && !isOrderly && precision.hasAllDuplicates && options.mayExceedDuplicates)
      throw new SearchRestart({ hasAllDuplicates: false });
    const kind = networkKindOf(allowed, isConnected, precision.hasAllDuplicates && !isOrderly);
    const folds = exploration.fold === undefined ? null : new Folds(exploration.fold, meter);
    const processes = new Processes(system, allowed, precision, meter, exploration, folds);
    const requests: (readonly Stimulus[])[][] = ids.map(() => []);
    const requestsOf = (process: number, n: number) =>
      exploration.asked.includes(ids[process]!)
        ? exploration.requests(n).map(({ body }, i) => processes.request(process, n, i, body))
        : [];
    this.#options = options;
    this.#precision = precision;
    this.#remarks = [...remarks];
    this.#ids = ids;
    this.#space = new StateSpace({
      processes,
      inboxes: new Inboxes(kind, ids.length, meter),
      histories: precision.hasHistory ? new Histories(ids, meter) : null,
      folds,
      zones: precision.isTimed ? new Zones(meter) : null,
      tracks,
      timeline,
      failures,
      connections,
      allowed,
      bounds: {
        ...options.bounds,
        ...(isOrderly && precision.hasAllDuplicates && { duplicates: "unlimited" }),
        ...(kind !== "unordered" && { duplicates: kind === "persistent" ? "unlimited" : 0 }),
        ...((allowed.crash ?? allowed.kill ?? allowed.reset) === undefined && { crashes: 0 }),
        ...((kind === "reliable" || isOrderly) && { messages: "unlimited" }),
        ...(exploration.asked.length === 0 && { requests: 0 }),
      },
      isConnected,
      hasClients: exploration.asked.length > 0,
      skipsIdleRequests: exploration.skipsIdleRequests === true,
      restartsAtOnce: exploration.restartsAtOnce === true,
      hasAllSteps: precision.hasAllSteps,
      phase: "disturbed",
      requestsTo: (process, n) => (requests[process]![n] ??= requestsOf(process, n)),
    });
    if (kind === "persistent") this.#space.onNewDelivery = (local, message) => this.#checkRepeats(local, message);
  }

  run(): Explored {
    let end: Search["end"];
    let reason = "";
    try {
      end = this.#search();
    } catch (error) {
      if (!(error instanceof SearchStop)) throw error;
      end = error.end;
      const isMeasured = error.message === "" && !this.#isSafe && this.#options.exploration.identity === undefined;
      const part = isMeasured ? this.#safety?.growingPart(this.#ids) : null;
      reason = part ? `${part} keeps growing` : error.message;
    }
    const { rules, isCut } = this.#space;
    const statesMax = this.#livenessStatesMax();
    const isSafetyOnly = this.#isSafe && (end === "time" || end === "memory" || end === "size");
    const beyondConstraint = this.#safety?.beyondConstraint ?? 0;
    const search: Search = {
      bounds: rules.bounds,
      end: isSafetyOnly ? "complete" : end,
      ...(isSafetyOnly && { safetyOnly: { end, statesMax: Number.isFinite(statesMax) ? statesMax : null } }),
      ...(reason !== "" && { reason }),
      ...(rules.timeline !== null && { hasClock: true }),
      ...(beyondConstraint > 0 && { beyondConstraint }),
      states: (this.#safety?.store.size ?? 0) - beyondConstraint,
      transitions: this.#safety?.transitions ?? 0,
      depth: this.#safety?.depth ?? 0,
      cutBy: BOUND_NAMES.filter((_, i) => isCut[i]),
      unjudged: [...this.#judge.unjudged].map(([property, why]) => ({ property, reason: why })),
      remarks: [],
      ...remarkFieldsOf([...this.#remarks, ...this.#assumptions()]),
    };
    const faults = end === "complete" ? this.#coveredFaults() : [];
    return {
      search,
      hasReaction: this.#safety?.hasReaction === true,
      isSilent: this.#isSilent(),
      reached: [...this.#judge.reached],
      faults,
      obligations: this.#judge.obligations(),
      rules: rules.processes.rules,
    };
  }

  #isSilent(): boolean {
    return this.#ids.length > 1 && this.#safety?.hasDelivery === false;
  }

  /** If the protocol has not begun within the bounds, a search that may give way to others does so early. */
  #livenessStatesMax(): number {
    const { statesMax, bounds } = this.#options;
    const isBeforeTimers = bounds.timers === 0 && bounds.deviations === undefined && this.#isSilent();
    return isBeforeTimers && Number.isFinite(statesMax) ? Math.min(statesMax, SILENT_STATES_MAX) : statesMax;
  }

  /** For a state machine, `corrupt` is a crash after which the process stays down. */
  #coveredFaults(): readonly string[] {
    const { failures, connections, allowed } = this.#space.rules;
    const listed = (kind: string) => this.#options.exploration.faults.filter((one) => one === kind);
    return [
      ...(failures?.hasLosses ? [STAY_DOWN, ...listed("corrupt")] : []),
      ...(connections?.hasResets ? listed("reset") : []),
      ...(allowed.crash === undefined ? [] : listed("crashByFile")),
    ];
  }

  #search(): "complete" | "violated" {
    const { exploration, bytesMax, collect, collectedMax } = this.#options;
    const space = this.#space;
    const ids = this.#ids;
    const judge = this.#judge;
    const meter = this.#meter;
    if (exploration.fold !== undefined && this.#precision.hasHistory)
      throw new SearchStop("unsupported", "a search with a fold cannot keep the history of the clients");
    let collected = 0;
    const context: SearchContext = {
      judge,
      confirm: (path) => {
        if (this.#options.confirm(...this.#scriptOf(path))) return true;
        // A run can take seconds, if the machine keeps sending to itself.
        context.poll();
        return false;
      },
      collect:
        collect === undefined
          ? null
          : (candidate, path) => {
              collect(candidate, path, () => this.#scriptOf(path));
              return ++collected === collectedMax;
            },
      isReached: this.#options.isReached,
      doubt: (candidate) => this.#doubt(candidate),
      poll: (more = 0) => {
        if (meter.bytes > bytesMax) throw new SearchStop("memory");
        const states = this.#safety?.store.size ?? 0;
        if (states > this.#options.statesMax || this.#options.isEndless?.(states)) throw new SearchStop("size");
        if (!this.#options.goesOn(states + more)) throw new SearchStop("time");
      },
    };
    // A run evaluates conditions between the starts of the processes too.
    if (context.confirm({ boots: [], moves: [] })) return "violated";
    const groups = exploration.symmetric.map((group) => group.map((id) => ids.indexOf(id)));
    const usesSymmetry = this.#precision.usesSymmetry && space.rules.tracks.length === 0 && !judge.hasConstraint;
    const symmetry = usesSymmetry ? new Symmetry(space, groups, ids, meter, bytesMax) : null;
    this.#symmetry = symmetry;
    const safety = new SafetySearch(space, new StateStore(space.columns, meter, bytesMax), symmetry, context);
    this.#safety = safety;
    if (safety.run()) return "violated";
    if (safety.beyondConstraint === safety.store.size)
      throw new SearchStop("unsupported", "the constraint is false as soon as the processes have started");
    // The search makes each step only once, so it cannot notice by itself that a step depends on hidden data.
    for (const share of AUDITED_SHARES) {
      const { boots, moves } = safety.pathTo(Math.floor(share * (safety.store.size - 1)));
      this.#options.audit(...this.#scriptOf({ boots, moves, disturbed: moves.length }));
    }
    // One whole run without faults gives the monitors with a memory their final checks.
    const kept = space.inFlight(safety.store.load(0));
    if (context.confirm({ ...safety.pathTo(0), disturbed: 0, kept })) return "violated";
    const isOnlyForSafety = (exploration.constraint ?? exploration.fold) !== undefined;
    if (isOnlyForSafety)
      for (const id of judge.awaited) judge.unjudged.set(id, "the search has a state constraint or a fold");
    if (isOnlyForSafety || judge.awaited.length === 0) return "complete";
    this.#isSafe = true;
    const result = checkLiveness({
      ...context,
      mustConverge: (path) => (context.confirm(path) ? "violated" : this.#endOfConvergingRun()),
      safety,
      ids,
      meter,
      bytesMax,
      statesMax: this.#livenessStatesMax(),
      symmetry,
      watchesGrowth: exploration.identity === undefined,
    });
    if (result.kind === "violated") return "violated";
    symmetry?.checkAllSteps(context.poll);
    if (result.kind === "holds") this.#remarks.push(...result.remarks);
    if (result.kind === "unsure")
      for (const id of judge.awaited)
        judge.unjudged.set(
          id,
          (result.property ?? id) === id ? result.reason : `the check ended at ${result.property}`,
        );
    return "complete";
  }

  #scriptOf(path: Path): Scripted<Op> {
    const { exploration } = this.#options;
    const ids = this.#ids;
    const workload = path.moves.flatMap(({ stimulus }) =>
      stimulus.kind === "request"
        ? [exploration.requests(stimulus.n)[stimulus.choice]!.operation(ids[stimulus.process]!)]
        : [],
    );
    const loop = path.loop && { loop: path.loop.map((move) => eventOf(move, ids)) };
    const end = path.disturbed === undefined && { endsRun: true };
    const lost = path.stayDown && { stayDown: path.stayDown };
    return [
      { allows: exploration.faults, events: eventsOf(path, ids, this.#space.rules), ...end, ...loop, ...lost },
      workload,
    ];
  }

  #doubt({ property, explanation }: CandidateViolation): void {
    // Most likely a timer has fired too early.
    if (!this.#precision.isTimed && !this.#precision.hasClock)
      throw new SearchRestart({ isTimed: true, usesSymmetry: false });
    const id = property === EXCEPTION ? this.#options.properties[0]!.id : property;
    const reason = `it fails in a state that the simulator does not confirm, probably because of time (${explanation})`;
    this.#judge.unjudged.getOrInsert(id, reason);
  }

  /** A run shows that the system converges from a state only if it has reached that state, and has a verdict. */
  #endOfConvergingRun(): "converged" | "skipped" {
    const { undecided = null, hasSkipped = false } = this.#options.lastRun?.() ?? {};
    const { awaited, unjudged } = this.#judge;
    if (undecided !== null)
      for (const id of awaited) unjudged.set(id, `a run that must converge has no verdict (${undecided})`);
    return hasSkipped ? "skipped" : "converged";
  }

  /** Stops or restarts the search if each duplicate of a message leads to a new state. */
  #checkRepeats(local: Local, message: Stimulus): void {
    const locals = [local];
    while (locals.length <= REPEATS_MAX) {
      const { next } = this.#space.rules.processes.whole(locals.at(-1)!, message);
      if (locals.includes(next)) return;
      locals.push(next);
    }
    if (this.#options.mayExceedDuplicates) throw new SearchRestart({ hasAllDuplicates: false });
    const id = this.#ids[local.process]!;
    const stages = locals.map((one) => ({ local: one, messages: [] }));
    const part = growingField(id, stages)?.field ?? `the state of ${id}`;
    throw new SearchStop("endless", `${part} changes with each duplicate of a message`);
  }

  #assumptions(): readonly (Remark | string)[] {
    const { exploration } = this.#options;
    const { isTimed } = this.#precision;
    const { timeline } = this.#space.rules;
    const isTrusted = this.#symmetry !== null && !(this.#symmetry.safe.isExact && this.#symmetry.live.isExact);
    const beyond = beyondScripts(exploration.faults).filter((kind) => !this.#coveredFaults().includes(kind));
    const groups = exploration.symmetric.map((group) => joinNames(group));
    return [
      ...exploration.remarks,
      ...(beyond.length > 0 ? [remark("verify/other-faults", beyond)] : []),
      ...(isTimed ? [remark("verify/exact-timers")] : []),
      ...(timeline === null ? [] : [timeline.assumption]),
      ...(isTrusted ? [remark("verify/symmetric-properties", groups)] : []),
    ];
  }
}

function networkKindOf({ loss, disorder }: Allowed, isConnected: boolean, hasAllDuplicates: boolean): NetworkKind {
  if (disorder === undefined || isConnected) return loss === undefined ? "reliable" : "lossy";
  return hasAllDuplicates ? "persistent" : "unordered";
}
