import type { Effect, MachineTypes } from "../../../models/kernel/index.ts";
import { joinCounts, type ObligationCounts } from "../checkers/obligations.ts";
import { type Monitor, obligationsOf, type Property } from "../checkers/property.ts";
import type { ProcessSpec, ProcessView } from "../simulator/system.ts";
import { recoveredOf } from "./disks.ts";
import { UnknownNumber } from "./encoding.ts";
import type { History } from "./histories.ts";
import { Memories } from "./memories.ts";
import type { MemoryMeter } from "./pool.ts";
import { isStep } from "./processes.ts";
import { localColumn, type StateSpace } from "./state-space.ts";
import type { Transition } from "./tracks.ts";
import { type Exploration, type HistoryView, SearchRestart } from "./types.ts";

/** A property that does not hold in a state, which the simulator has yet to confirm. */
export interface CandidateViolation {
  readonly property: string;
  readonly explanation: string;
}

/** The times between two steps with which a history is judged. A condition that measures durations often fails with one. */
const UNITS_MS = [0.001, 1e9];

const OBSERVES_EVENTS = "its monitor observes single events";

/** Ends a hook that has read an argument which a search cannot supply. */
class UnknownArgument extends Error {}

const refuseRead = (): never => {
  throw new UnknownArgument();
};
const unknownArgument = () => new Proxy({}, { get: refuseRead, has: refuseRead, ownKeys: refuseRead }) as never;
const UNKNOWN = unknownArgument();
const OTHER_UNKNOWN = unknownArgument();

const STEP_HOOKS = ["onBoot", "onStep", "onSend", "onCrash"];

/** A process as monitors see it. It reports the reading of a field that the search does not keep exactly. */
class View implements ProcessView<MachineTypes> {
  readonly id: string;
  readonly index: number;
  readonly host: string;
  readonly config: unknown;
  readonly machine: unknown;
  status: "up" | "down" = "down";
  state: unknown = null;
  effects: readonly Effect<MachineTypes>[] = [];
  /** The disk, in the form that a process of a world has it. */
  readonly disk = { durable: null as unknown, recovered: null as unknown };
  readonly #onRead: (field: string) => void;

  constructor(spec: ProcessSpec<MachineTypes>, index: number, onRead: (field: string) => void) {
    this.id = spec.id;
    this.index = index;
    this.host = spec.host;
    this.config = spec.config;
    this.machine = spec.machine;
    this.#onRead = onRead;
  }

  get durable(): unknown {
    this.#onRead("durable");
    return this.disk.durable;
  }

  get recovered(): unknown {
    this.#onRead("durable");
    return this.disk.recovered;
  }

  get incarnation(): number {
    this.#onRead("incarnation");
    return 0;
  }
}

type CallListener = (call: never) => void;

export interface Watched {
  readonly id: string;
  readonly property: Property<MachineTypes>;
  readonly monitor: Monitor<MachineTypes>;
  readonly callListeners: readonly CallListener[];
}

/** Evaluates the properties in the states of a search. */
export class Judge {
  readonly reached = new Set<string>();
  /** The properties that cannot be judged exactly, each with the reason. */
  readonly unjudged = new Map<string, string>();
  /** The `sometimes` properties that a state has reached, and that the simulator has yet to confirm. */
  readonly newlyReached: string[] = [];
  /** The ids of the liveness properties. */
  readonly awaited: readonly string[];
  /** The ids of those among them that may become pending again and again. */
  readonly recurring: readonly string[];
  /** Whether {@link check} has any property to evaluate. */
  readonly hasConditions: boolean;
  readonly copy: (memory: unknown) => unknown;
  readonly #views: readonly View[];
  /** For each process, the id of the state that its view shows. */
  readonly #shown: Int32Array;
  #upCount = 0;
  #ofStates: readonly Watched[];
  readonly #properties: readonly Property<MachineTypes>[];
  readonly #ofHistory: readonly Watched[];
  readonly #liveness: readonly Watched[];
  readonly #withMemory: readonly Watched[];
  readonly #memories = new Map<Watched, Memories>();
  readonly #isInScope: Exploration["isInScope"];
  readonly #time = new UnknownNumber(() => this.#giveUp("it reads the time"));
  readonly #clock = { now: this.#time, wall: this.#time };
  #history: HistoryView | null = null;
  #isHistoryRead = false;
  #current = "";
  #candidate: CandidateViolation | null = null;

  constructor(
    specs: readonly ProcessSpec<MachineTypes>[],
    properties: readonly Property<MachineTypes>[],
    exploration: Exploration,
  ) {
    this.#properties = properties;
    this.#views = specs.map(
      (spec, index) => new View(spec, index, (field) => this.#giveUp(`it reads the field ${field} of a process`)),
    );
    this.#shown = new Int32Array(specs.length).fill(-1);
    exploration.provideHistory(this.#views, () => {
      this.#isHistoryRead = true;
      return this.#history ?? { steps: [], unitMs: 1, onTimeRead: this.#onTimeRead };
    });
    this.copy = exploration.copy ?? ((memory) => structuredClone(memory));
    this.#ofStates = this.#watch(({ dependsOn, kind }) => dependsOn === "state" && kind !== "eventually");
    this.#liveness = this.#watch(({ dependsOn, kind }) => dependsOn !== undefined && kind === "eventually");
    this.#ofHistory = this.#watch(({ dependsOn, kind }) => dependsOn === "history" && kind !== "eventually");
    this.#withMemory = [
      ...this.#watch(({ dependsOn, kind }) => dependsOn === "memory" && kind !== "eventually"),
      ...this.#liveness.filter(({ property }) => property.dependsOn === "memory"),
    ].filter(({ monitor }) => STEP_HOOKS.some((hook) => hook in monitor));
    this.#isInScope = exploration.isInScope;
    this.recurring = this.#liveness.filter(({ property }) => property.recurs === true).map(({ id }) => id);
    this.#ofStates = this.#ofStates.filter(({ monitor }) => monitor.onBoot !== undefined);
    this.hasConditions = this.#ofStates.length + this.#ofHistory.length > 0;
    this.awaited = this.#liveness.map(({ id }) => id);
    for (const { id, dependsOn, kind } of properties)
      if (dependsOn === undefined && kind !== "sometimes") this.unjudged.set(id, "its monitor has a memory of its own");
  }

  readonly #giveUp = (reason: string): void => {
    this.unjudged.getOrInsert(this.#current, reason);
  };

  readonly #onTimeRead = (): void => {
    // Checkers of whole histories copy the times, but use only the order of calls.
    if (!this.#ofHistory.some(({ id }) => id === this.#current))
      this.#giveUp("it reads startMs or endMs; to compare the order of calls, use invokedAt and returnedAt");
  };

  /** Creates a track for each monitor that has a memory, in the columns from `first` on. */
  createTracks(first: number, meter: MemoryMeter): readonly Memories[] {
    for (const [i, watched] of this.#withMemory.entries())
      this.#memories.set(watched, new Memories(first + i, this, watched, meter));
    return [...this.#memories.values()];
  }

  get hasConstraint(): boolean {
    return this.#isInScope !== undefined;
  }

  /** Whether a state is within the constraint. */
  isInScope(space: StateSpace, row: Int32Array): boolean {
    if (this.#isInScope === undefined) return true;
    // Like a condition, the constraint may assume that some process is running.
    return !this.#show(space, row) || this.#isInScope(this.#views);
  }

  /** Returns the part of a machine's state that a property says it reads. */
  partReadBy({ id, property }: Watched, process: number, state: unknown): unknown {
    this.#current = id;
    return property.reads!(this.#showRunning(process, state));
  }

  #showRunning(process: number, state: unknown): View {
    const view = this.#views[process]!;
    if (view.status === "down") this.#upCount++;
    view.status = "up";
    view.state = state;
    this.#shown[process] = -1;
    return view;
  }

  /** Calls the hooks of a monitor with a memory, as a run does for the same move. Returns its violation, or null. */
  showStep({ id, monitor, callListeners }: Watched, transition: Transition): CandidateViolation | null {
    const { space, row, next, local, stimulus, outcome } = transition;
    const { histories, processes } = space.rules;
    const { replies, effects, crash, stepped } = outcome;
    const view = this.#views[local.process]!;
    let shown = space.historyOf(row);
    const showHistory = (history: History | null) => {
      shown = history;
      this.#history = history && { steps: history.steps, unitMs: 1, onTimeRead: this.#onTimeRead };
    };
    const afterReplies = (count: number) => histories?.within(space.historyOf(row)!, transition, count) ?? null;
    const endCall = (history: History | null) => {
      if (history === shown) return;
      showHistory(history);
      for (const listener of callListeners) this.#callWithoutEvent(listener, monitor);
    };
    this.#current = id;
    this.#candidate = null;
    if (isStep(transition)) {
      this.#show(space, row);
      this.#showRunning(local.process, stepped!.value).effects = effects;
      showHistory(afterReplies(0));
      if (local.state === null) monitor.onBoot?.(view);
      else {
        const input = Object.assign(processes.inputOf(stimulus, null), this.#clock);
        monitor.onStep?.(view, local.state.value, view.state, input);
      }
      for (const effect of effects.slice(0, crash?.afterEffects))
        if (effect.kind === "send") monitor.onSend?.(view, effect.to, effect.message);
      for (let count = 1; count <= replies.length; count++) endCall(afterReplies(count));
    }
    this.#show(space, next);
    endCall(space.historyOf(next));
    if (crash !== null) monitor.onCrash?.(view);
    if (histories === null && this.#isHistoryRead) throw new SearchRestart({ hasHistory: true });
    return this.#candidate;
  }

  /** Calls a hook that must depend only on the state. If it reads an argument, its property cannot be judged. */
  #callWithoutEvent(hook: (...event: never[]) => void, monitor: Monitor<MachineTypes>): void {
    try {
      hook.call(monitor, UNKNOWN, UNKNOWN, OTHER_UNKNOWN, UNKNOWN);
    } catch (error) {
      if (!(error instanceof UnknownArgument)) throw error;
      this.#giveUp(OBSERVES_EVENTS);
    }
  }

  /** Looks for a `sometimes` property again, because the simulator has not reached it on the same path. */
  forgetReach(id: string): void {
    this.reached.delete(id);
    this.#ofStates = [...this.#ofStates, ...this.#watch((one) => one.id === id && one.dependsOn !== "memory")];
  }

  #watch(isWanted: (property: Property<MachineTypes>) => boolean): readonly Watched[] {
    return this.#properties.filter(isWanted).flatMap((property) => {
      const callListeners: CallListener[] = [];
      const monitor = this.#monitorOf(property, callListeners);
      if (hasSupportedHooks(monitor, property)) return { id: property.id, property, monitor, callListeners };
      if (property.kind !== "sometimes") this.unjudged.set(property.id, OBSERVES_EVENTS);
      return [];
    });
  }

  #monitorOf({ id, kind, monitor }: Property<MachineTypes>, callListeners: CallListener[]): Monitor<MachineTypes> {
    return monitor({
      propertyId: id,
      processes: this.#views,
      isExhaustive: true,
      watchCalls: (listener) => void callListeners.push(listener),
      now: () => {
        this.#giveUp("it reads the time");
        return 0;
      },
      violate: (explanation) => {
        this.#candidate ??= { property: id, explanation };
      },
      reach: () => {
        if (kind === "sometimes" && !this.reached.has(id)) {
          this.#ofStates = this.#ofStates.filter((one) => one.id !== id);
          this.newlyReached.push(id);
        }
        this.reached.add(id);
      },
      undecided: this.#giveUp,
    });
  }

  /** Returns the first safety property that does not hold in a state, or null. */
  check(space: StateSpace, row: Int32Array): CandidateViolation | null {
    const history = space.historyOf(row);
    // A run evaluates conditions after steps and when calls end, so without requests some process is always up.
    const isEvaluated = this.#show(space, row) || space.rules.bounds.requests > 0;
    this.#candidate = null;
    for (let i = 0; i < (history === null ? 1 : UNITS_MS.length); i++) {
      this.#history = history && { steps: history.steps, unitMs: UNITS_MS[i]!, onTimeRead: this.#onTimeRead };
      if (isEvaluated)
        for (const { id, monitor } of this.#ofStates) {
          this.#current = id;
          this.#callWithoutEvent(monitor.onStep!, monitor);
        }
      if (history?.isChecked !== true)
        for (const { id, monitor } of this.#ofHistory) {
          this.#current = id;
          monitor.atEnd?.();
        }
    }
    if (history === null && this.#isHistoryRead) throw new SearchRestart({ hasHistory: true });
    if (history !== null && this.#candidate === null) history.isChecked = true;
    return this.#candidate;
  }

  /**
   * Returns the first liveness property whose condition is false in a state, or null.
   *
   * @param recurring the id of the only property to evaluate. By default, all that are not {@link recurring} are
   */
  pending(space: StateSpace, row: Int32Array, recurring?: string): CandidateViolation | null {
    const history = space.historyOf(row);
    if (!this.#show(space, row)) return null;
    let found: CandidateViolation | null = null;
    for (let i = 0; i < (history === null ? 1 : UNITS_MS.length); i++) {
      this.#history = history && { steps: history.steps, unitMs: UNITS_MS[i]!, onTimeRead: this.#onTimeRead };
      for (const watched of this.#liveness) {
        const { id, property, monitor } = watched;
        if (recurring === undefined ? property.recurs === true : id !== recurring) continue;
        const memories = this.#memories.get(watched);
        memories?.restore(row);
        found ??= memories?.candidateIn(row) ?? null;
        this.#current = id;
        const explanation = monitor.pending?.() ?? null;
        if (explanation !== null) found ??= { property: id, explanation };
      }
    }
    if (history === null && this.#isHistoryRead) throw new SearchRestart({ hasHistory: true });
    return found;
  }

  /** Returns the obligations of the properties after all the states so far. */
  obligations(): ObligationCounts | undefined {
    const watched = new Set([...this.#ofStates, ...this.#liveness, ...this.#withMemory]);
    return joinCounts(watched.values().map(({ monitor }) => obligationsOf(monitor)));
  }

  /** Sets the views to a state, and returns whether any process is up. */
  #show(space: StateSpace, row: Int32Array): boolean {
    const shown = this.#shown;
    for (let process = 0; process < shown.length; process++) {
      if (shown[process] === row[localColumn(process)]) continue;
      shown[process] = row[localColumn(process)]!;
      const local = space.localOf(row, process);
      const { state, durable } = local;
      const view = this.#views[process]!;
      this.#upCount += (state === null ? 0 : 1) - (view.status === "up" ? 1 : 0);
      view.status = state === null ? "down" : "up";
      view.state = state === null ? null : state.value;
      view.disk.recovered = recoveredOf(local).value;
      view.disk.durable = (state === null ? recoveredOf(local) : durable).value;
    }
    return this.#upCount > 0;
  }
}

/**
 * Whether a monitor is of the form that a search can evaluate in any state: one check without parameters after each
 * step and start, or a check at the end of the history, or a liveness condition. One with a memory may see steps.
 * A check that hides its parameters behind a wrapper is refused when it reads one.
 */
function hasSupportedHooks(
  monitor: Monitor<MachineTypes>,
  { kind, dependsOn, awaitsSyncs }: Property<MachineTypes>,
): boolean {
  const { onStep, onBoot } = monitor;
  const hasOnly = (...hooks: readonly string[]) =>
    Object.getPrototypeOf(monitor) === Object.prototype &&
    Object.keys(monitor).every((hook) => ["remarks", "doubts", "obligations", ...hooks].includes(hook));
  if (dependsOn === "memory")
    return hasOnly(
      "memory",
      ...STEP_HOOKS,
      ...(awaitsSyncs ? ["onSync"] : []),
      ...(kind === "eventually" ? ["pending"] : []),
    );
  if (kind === "eventually") return hasOnly("pending");
  return dependsOn === "history"
    ? hasOnly("atEnd")
    : hasOnly("onStep", "onBoot") && onStep === onBoot && !onStep?.length;
}
