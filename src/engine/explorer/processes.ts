/** The states of single processes, and their steps. Each pair of a state and an input is stepped only once. */

import type { ClockReading, Effect, Input, MachineTypes, SetTimer, Step } from "../../../models/kernel/index.ts";
import { fieldOf } from "../simulator/collections.ts";
import { beginsWithSync } from "../simulator/disk.ts";
import { firstEffects } from "../simulator/script/agenda.ts";
import type { Allowed, Interruption } from "../simulator/script/schema.ts";
import { messageDetail, type System } from "../simulator/system.ts";
import { resetMessage } from "../simulator/tcp.ts";
import { Combinations } from "./combinations.ts";
import { DiskRules, type DiskState, recoveredOf } from "./disks.ts";
import { Encoder, UnknownNumber } from "./encoding.ts";
import type { Change, Folds } from "./folds.ts";
import { type MemoryMeter, Pool, type Pooled } from "./pool.ts";
import { type Exploration, type Precision, type ReportingMachine, SearchRestart, SearchStop } from "./types.ts";

/** Something that can happen to a process. Its `id` is unique among the stimuli of that process. */
export type Stimulus = { readonly id: number; readonly process: number } & (
  | {
      readonly kind: "message";
      readonly from: number;
      readonly message: unknown;
      origin?: Origin;
      readonly isReset?: true;
    }
  | { readonly kind: "timer"; readonly name: string }
  /** `choice` is the position of the request among the alternatives for the number `n`. */
  | { readonly kind: "request"; readonly n: number; readonly choice: number; readonly body: unknown }
  | { readonly kind: "restart" | "stop" }
  /** The moves of tracks, in which no process takes a step. */
  | { readonly kind: "wait"; readonly durationUs: number }
  | { readonly kind: "reset"; readonly peer: number }
  | { readonly kind: "hold" | "isolate" }
);

export type Message = Extract<Stimulus, { readonly kind: "message" }>;

/** The step that first led to a state or a message. */
export interface Origin {
  readonly local: Local;
  readonly stimulus: Stimulus;
}

/** The state of one process, with its timers and its disk. */
export interface Local extends DiskState {
  readonly id: number;
  readonly process: number;
  /** The machine's state, or null while the process is down. */
  readonly state: Pooled | null;
  /** The timers that are set, sorted by name, and the stimulus for each. */
  readonly timers: readonly SetTimer[];
  readonly firings: readonly Stimulus[];
  readonly powerLosses: number;
  /** The time at which its monotonic clock has last started, or null after a power failure. */
  readonly clockStartUs: number | null;
  readonly origin: Origin | null;
  /** The outcomes that are known so far, by the id of the stimulus: of whole steps, and of steps with a crash. */
  readonly whole: (Outcome | undefined)[];
  readonly crashing: (readonly Outcome[] | undefined)[];
  /** In place of `whole`, for the stimuli whose steps read the clock: the outcomes by the time. */
  timed: (Map<number, Outcome> | undefined)[] | null;
  /** The outcome of all steps that do nothing. */
  idle: Outcome | null;
}

/** The messages that one step sends to one process, in order. */
export interface Batch {
  readonly id: number;
  readonly to: number;
  readonly messages: readonly Message[];
}

export interface Outcome {
  readonly next: Local;
  readonly batches: readonly Batch[];
  readonly replies: readonly { readonly id: string; readonly response: Pooled }[];
  /** The timers that the step has set, even if to the same durations as before. */
  readonly started: readonly string[];
  readonly crash: Interruption | null;
  /** Whether the crash comes before the end of a sync with which the step begins. */
  readonly isUndone?: boolean;
  /** The explanation of an exception in the step. */
  readonly failure: string | null;
  /** The step as the fold sees it, or null. */
  readonly change: Change | null;
  /** Whether the step leaves the state constraint, and so is no transition. */
  readonly isExcluded: boolean;
  /** The machine's state after the step, even if a crash interrupts its effects. */
  readonly stepped: Pooled | null;
  /** All effects that the step has returned. They are kept only if a property observes them. */
  readonly effects: readonly Effect<MachineTypes>[];
  /** The time that the step has read from its clock, or null. */
  readonly atUs: number | null;
  /** The indexes of the values that the step has chosen. */
  readonly picks: readonly number[];
  /** The positions of the fair choices among them. */
  readonly fairPicks?: readonly number[];
  /** The outcome of the same whole step with the next combination of choices, or null. */
  alternative: Outcome | null;
}

const OTHER_BOOTS = [2, 3, 4, 1000];
const NONE: readonly never[] = [];
/** The estimated sizes of an outcome, and of an entry in a table of outcomes. */
const OUTCOME_BYTES = 200;
const ENTRY_BYTES = 32;

export class Processes {
  /** The time for the next steps that read the clock. */
  nowUs = 0;
  /** For each process, its states and its stimuli. */
  readonly locals: readonly Pool<Local>[];
  readonly stimuli: readonly Pool<Stimulus>[];
  /** How many distinct steps have received each kind of message, or have emitted each note. */
  readonly rules = new Map<string, number>();
  readonly #system: System<MachineTypes>;
  readonly #allowed: Allowed;
  readonly #precision: Precision;
  readonly #meter: MemoryMeter;
  readonly #encoder: Encoder;
  readonly #identity: Exploration["identity"];
  readonly #constraint: Exploration["constraint"];
  readonly #folds: Folds | null;
  readonly #values: Pool<Pooled>;
  readonly #batches: readonly Pool<Batch>[];
  readonly #disks: readonly DiskRules[];
  readonly #indexes: ReadonlyMap<string, number>;
  readonly #clock: ClockReading;
  /** Whether the present step has used the unknown time in {@link #clock}. */
  #isClockUsed = false;
  readonly #combinations = new Combinations();
  /** The crashes of the steps that read the clock, by the outcome of the whole step. */
  readonly #timedCrashes = new Map<Outcome, readonly Outcome[]>();

  constructor(
    system: System<MachineTypes>,
    allowed: Allowed,
    precision: Precision,
    meter: MemoryMeter,
    { identity, constraint }: Exploration,
    folds: Folds | null,
  ) {
    this.#identity = identity;
    this.#constraint = constraint;
    this.#folds = folds;
    this.#system = system;
    this.#allowed = allowed;
    this.#precision = precision;
    this.#meter = meter;
    this.#encoder = new Encoder(precision.hasAliases);
    this.#values = new Pool(meter);
    this.locals = system.processes.map(() => new Pool(meter));
    this.stimuli = system.processes.map(() => new Pool(meter));
    this.#batches = system.processes.map(() => new Pool(meter));
    this.#disks = system.processes.map(
      ({ machine }) => new DiskRules(machine.disk, allowed, (value) => this.pooled(value)),
    );
    this.#indexes = new Map(system.processes.map(({ id }, index) => [id, index]));
    system.pickWith?.(this.#combinations.picker);
    const time = new UnknownNumber(() => (this.#isClockUsed = true));
    this.#clock = { now: time, wall: time } as unknown as ClockReading;
  }

  /** Returns a process before its first start. */
  initial(process: number): Local {
    const durable = this.pooled(this.#system.processes[process]!.machine.disk.empty);
    return this.#local(
      { process, state: null, timers: NONE, durable, inherited: NONE, unsynced: NONE, powerLosses: 0, clockStartUs: 0 },
      null,
    );
  }

  pooled(value: unknown): Pooled {
    return this.#values.get(this.#encoder.encode(value), (id) => ({ id, value }));
  }

  #pooledState(value: unknown): Pooled {
    if (this.#identity === undefined) return this.pooled(value);
    // No encoded value begins with a space.
    return this.#values.get(` ${this.#identity(value)}`, (id) => ({ id, value }));
  }

  signal(process: number, kind: "restart" | "stop"): Stimulus {
    return this.stimuli[process]!.get(kind, (id) => ({ id, process, kind }));
  }

  timer(process: number, name: string): Stimulus {
    return this.stimuli[process]!.get(`timer ${name}`, (id) => ({ id, process, kind: "timer", name }));
  }

  request(process: number, n: number, choice: number, body: unknown): Stimulus {
    return this.stimuli[process]!.get(`${n} ${choice}`, (id) => ({ id, process, kind: "request", n, choice, body }));
  }

  /** Returns the message that tells a process that its connection to another has broken. */
  reset(from: number, process: number): Message {
    const message = resetMessage();
    const create = (id: number): Message => ({ id, process, kind: "message", from, message, isReset: true });
    return this.stimuli[process]!.get(`reset ${from}`, create) as Message;
  }

  /** @param sent the messages to each process, with a hole for a process that gets none */
  batchesOf(sent: readonly (readonly Message[])[]): readonly Batch[] {
    return sent.flatMap((messages, to) =>
      this.#batches[to]!.get(messages.map(({ id }) => id).join(), (id) => ({ id, to, messages })),
    );
  }

  /** Returns the outcome of a step that no crash interrupts. If the step has choices, it is the first alternative. */
  whole(local: Local, stimulus: Stimulus): Outcome {
    return local.whole[stimulus.id] ?? this.#computeWhole(local, stimulus);
  }

  /** Returns the outcomes of all crashes that can interrupt a step. For `stop`, those of a crash between steps. */
  crashing(local: Local, stimulus: Stimulus): readonly Outcome[] {
    return local.crashing[stimulus.id] ?? this.#computeCrashing(local, stimulus);
  }

  /**
   * Returns the moves of a path from the start, with each `keep` counted as the simulator counts it: in pieces of all
   * unsynced records, including those of killed incarnations.
   */
  withInheritedPieces<Move extends Origin & { readonly outcome: Outcome }>(moves: readonly Move[]): readonly Move[] {
    if (!moves.some(({ outcome }) => outcome.crash?.kind === "kill")) return moves;
    const disks = this.#system.processes.map((_, process): DiskState => this.initial(process));
    return moves.map((move) => {
      const { local, stimulus, outcome } = move;
      const { process } = local;
      const { crash, next } = outcome;
      const rules = this.#disks[process]!;
      if (!rules.forgetsPieces) return move;
      const effects = isStep(move) ? this.#step(local, stimulus, outcome).effects : NONE;
      const disk = rules.write(disks[process]!, crash ? firstEffects(effects, crash.afterEffects) : effects);
      const keep = crash?.kind === "crash" ? [...rules.stages(disk)].indexOf(next.durable) : -1;
      this.#takeFailure(local);
      disks[process] = crash?.kind === "crash" ? next : disk;
      return keep > 0 ? { ...move, outcome: { ...outcome, crash: { ...crash, keep } } } : move;
    });
  }

  #computeWhole(local: Local, stimulus: Stimulus): Outcome {
    let byTime = local.timed?.[stimulus.id];
    if (byTime === undefined) {
      // The start after a power failure depends on the time, because it restarts the clock.
      this.#isClockUsed = local.clockStartUs === null;
      const outcome = this.#computeAlternatives(local, stimulus, null);
      if (!this.#isClockUsed) {
        local.whole[stimulus.id] = outcome;
        return outcome;
      }
      if (!this.#precision.hasClock) throw new SearchRestart({ hasClock: true, isTimed: false });
      byTime = new Map();
      local.timed ??= [];
      local.timed[stimulus.id] = byTime;
      this.#meter.bytes += OUTCOME_BYTES;
    }
    return byTime.getOrInsertComputed(this.nowUs, (atUs) => this.#computeAlternatives(local, stimulus, atUs));
  }

  /** Takes a step with each combination of its choices, and returns the first outcome. */
  #computeAlternatives(local: Local, stimulus: Stimulus, atUs: number | null): Outcome {
    const first = this.#computeOutcome(local, stimulus, atUs, NONE);
    for (let last = first, tried = 1; last.picks.length > 0; tried++) {
      const picks = this.#combinations.next(tried, this.#system.processes[local.process]!.id);
      if (picks === null) break;
      last.alternative = this.#computeOutcome(local, stimulus, atUs, picks);
      last = last.alternative;
    }
    return first;
  }

  #computeOutcome(local: Local, stimulus: Stimulus, atUs: number | null, given: readonly number[]): Outcome {
    const { state, effects } = this.#step(local, stimulus, { atUs, picks: given });
    const { picks, fairPicks } = this.#combinations;
    const isSame = local.state !== null && hasSameFields(local.state.value, state);
    let failure = this.#takeFailure(local);
    // The stand-in for the time has no methods, so a step may throw only because it reads the clock.
    if (failure !== null && atUs === null) {
      this.#step(local, stimulus, { atUs: this.nowUs, picks });
      this.#isClockUsed ||= this.#takeFailure(local) === null;
    }
    const isExcluded = failure === null && local.state !== null && this.#constraint?.(state) === false;
    if (!isExcluded) this.#countRules(stimulus, effects);
    let outcome = idleOutcome(local);
    if (isExcluded) {
      outcome = { ...outcome, isExcluded };
      this.#meter.bytes += OUTCOME_BYTES;
    } else if (!isSame || effects.length > 0 || stimulus.kind === "timer" || failure !== null) {
      const origin = { local, stimulus };
      const { disk, timers, batches, replies, started } = this.#carryOut(origin, effects);
      const clockStartUs = local.clockStartUs ?? atUs;
      const next = this.#local(
        { ...local, state: isSame ? local.state : this.#pooledState(state), timers, ...disk, clockStartUs },
        origin,
      );
      failure ??= this.#takeFailure(local);
      const isIdle = next === local && batches.length + replies.length + started.length === 0 && failure === null;
      const change = this.#folds?.changeOf(local.state, next.state!) ?? null;
      const kept = this.#precision.hasSends ? effects : NONE;
      if (!isIdle)
        outcome = {
          next,
          batches,
          replies,
          started,
          crash: null,
          failure,
          change,
          isExcluded,
          stepped: next.state,
          effects: kept,
          atUs,
          picks,
          alternative: null,
        };
      if (!isIdle) this.#meter.bytes += OUTCOME_BYTES;
    }
    this.#checkUses(local);
    this.#meter.bytes += ENTRY_BYTES;
    if (fairPicks !== undefined) return { ...outcome, atUs, picks, fairPicks };
    return outcome.picks.length === picks.length && outcome.atUs === atUs ? outcome : { ...outcome, atUs, picks };
  }

  #computeCrashing(local: Local, stimulus: Stimulus): readonly Outcome[] {
    const first = stimulus.kind === "stop" ? idleOutcome(local) : this.whole(local, stimulus);
    const known = this.#timedCrashes.get(first);
    if (known !== undefined) return known;
    const outcomes = alternativesOf(first).flatMap((whole) => this.#crashesIn(local, stimulus, whole));
    this.#meter.bytes += ENTRY_BYTES + outcomes.length * OUTCOME_BYTES;
    const list = outcomes.length === 0 ? NONE : outcomes;
    if (first.atUs === null) local.crashing[stimulus.id] = list;
    else this.#timedCrashes.set(first, list);
    return list;
  }

  #crashesIn(local: Local, stimulus: Stimulus, whole: Outcome): readonly Outcome[] {
    const effects = stimulus.kind === "stop" || whole.isExcluded ? NONE : this.#step(local, stimulus, whole).effects;
    this.#takeFailure(local);
    const outcomes = new Map<string, Outcome>();
    const origin = { local, stimulus };
    // Before the first effect, a crash is like one between steps, except that a client's call has begun.
    const isFirstPoint = stimulus.kind === "stop" || (stimulus.kind === "request" && this.#precision.hasHistory);
    for (const afterEffects of [...(isFirstPoint ? [0] : []), ...this.#crashPoints(local, effects)]) {
      const { disk, batches, replies } = this.#carryOut(origin, firstEffects(effects, afterEffects));
      const sent = batches.filter(({ to }) => to !== local.process);
      for (const { crash: stop, left } of this.#disks[local.process]!.afterCrash(disk)) {
        const powerLosses = local.powerLosses + (stop.kind === "crash" && this.#precision.hasBoots ? 1 : 0);
        const stopsClock = stop.kind === "crash" && this.#precision.hasClock && this.#system.restartsClocks === true;
        const clockStartUs = stopsClock ? null : (local.clockStartUs ?? whole.atUs);
        const failure = this.#takeFailure(local);
        const next = this.#local({ ...local, state: null, timers: NONE, ...left, powerLosses, clockStartUs }, origin);
        const key = `${next.id} ${sent.map(({ to, id }) => `${to}:${id}`)} ${replies.length} ${failure}`;
        const crash = { ...stop, afterEffects };
        const isUndone = afterEffects <= 1 && beginsWithSync(effects);
        const interrupted = { isUndone, next, batches: sent, replies, started: NONE, crash, failure };
        outcomes.getOrInsert(key, { ...whole, ...interrupted, alternative: null });
      }
    }
    return [...outcomes.values()];
  }

  /**
   * Returns the numbers of effects after which a crash has its own result. If messages can be lost, a crash between two
   * sends is like a crash after both.
   */
  #crashPoints({ process }: Local, effects: readonly Effect<MachineTypes>[]): readonly number[] {
    const isVisible = (effect: Effect<MachineTypes>) =>
      effect.kind === "persist" ||
      effect.kind === "reply" ||
      (effect.kind === "send" && this.#indexes.get(effect.to) !== process);
    return effects.flatMap((effect, i) => {
      const next = effects.slice(i + 1).find(isVisible);
      if (!isVisible(effect) || (next === undefined && effect.kind !== "persist")) return [];
      const isLikeLoss = this.#allowed.loss !== undefined && !this.#precision.hasSends;
      return effect.kind === "send" && next?.kind === "send" && isLikeLoss ? [] : [i + 1];
    });
  }

  #step(local: Local, stimulus: Stimulus, { atUs, picks }: Pick<Outcome, "atUs" | "picks">): Step<MachineTypes> {
    this.#combinations.begin(picks);
    const { process, state, powerLosses, clockStartUs } = local;
    const { machine, config } = this.#system.processes[process]!;
    if (state !== null) return machine.step(state.value, this.inputOf(stimulus, atUs, clockStartUs));
    const boot = (hostBoots: number) =>
      machine.boot(recoveredOf(local).value, config, { ...this.#clockAt(atUs, clockStartUs), hostBoots });
    const step = boot(1 + powerLosses);
    if (this.#precision.hasBoots || this.#allowed.crash === undefined) return step;
    // Few machines read `hostBoots`, and leaving it out of the state saves many states.
    const text = this.#encoder.encode(step);
    if (OTHER_BOOTS.some((count) => this.#encoder.encode(boot(count)) !== text))
      throw new SearchRestart({ hasBoots: true });
    return step;
  }

  #clockAt(atUs: number | null, clockStartUs: number | null): ClockReading {
    if (atUs === null) return this.#clock;
    return { now: atUs - (clockStartUs ?? atUs), wall: atUs + (this.#system.calendarStartUs ?? 0) };
  }

  inputOf(stimulus: Stimulus, atUs: number | null, clockStartUs: number | null = 0): Input<MachineTypes> {
    const { now, wall } = this.#clockAt(atUs, clockStartUs);
    if (stimulus.kind === "timer") return { kind: "timer", now, wall, name: stimulus.name };
    if (stimulus.kind === "request") return { kind: "request", now, wall, id: `op${stimulus.n}`, body: stimulus.body };
    const { from, message } = stimulus as Message;
    return { kind: "receive", now, wall, from: this.#system.processes[from]!.id, message };
  }

  #carryOut(origin: Origin, effects: readonly Effect<MachineTypes>[]) {
    const { local, stimulus } = origin;
    let { timers } = local;
    const unset = (name: string) => (timers = timers.filter((timer) => timer.name !== name));
    if (stimulus.kind === "timer") unset(stimulus.name);
    const sent: Message[][] = [];
    const replies: Outcome["replies"][number][] = [];
    const started: string[] = [];
    for (const effect of effects) {
      if (effect.kind === "send") this.#send(origin, effect.to, effect.message, sent);
      else if (effect.kind === "reply" && this.#precision.hasHistory)
        replies.push({ id: effect.id, response: this.pooled(effect.response) });
      else if (effect.kind === "cancelTimer" || effect.kind === "setTimer") unset(effect.name);
      if (effect.kind === "setTimer" && Number.isFinite(+effect.maxUs)) {
        timers = [...timers, effect].sort((a, b) => (a.name < b.name ? -1 : 1));
        started.push(effect.name);
      }
    }
    const batches = this.batchesOf(sent);
    const disk = this.#disks[local.process]!.write(local, effects);
    return { disk, timers, batches, replies: replies.length === 0 ? NONE : replies, started };
  }

  #send(origin: Origin, to: string, message: unknown, sent: Message[][]): void {
    const process = this.#indexes.get(to);
    if (process === undefined) return;
    const from = origin.local.process;
    const create = (id: number): Message => ({ id, process, kind: "message", from, message, origin });
    sent[process] ??= [];
    sent[process].push(this.stimuli[process]!.get(`from ${from} ${this.pooled(message).id}`, create) as Message);
  }

  #local(
    fields: Pick<Local, "process" | "state" | "timers" | "powerLosses" | "clockStartUs"> & DiskState,
    origin: Origin | null,
  ) {
    const { process, state, timers, durable, inherited, unsynced, powerLosses, clockStartUs } = fields;
    const set = timers.map(({ name, minUs, maxUs }) => `${minUs}-${maxUs}:${name.length}"${name}`);
    const disk = `${durable.id} ${inherited.map(({ id }) => id)} ${unsynced.map(({ id }) => id)}`;
    const key = `${state?.id} ${disk} ${powerLosses} ${clockStartUs} ${set}`;
    return this.locals[process]!.get(key, (id) => {
      const firings = timers.map(({ name }) => this.timer(process, name));
      return {
        id,
        process,
        state,
        timers,
        firings,
        durable,
        inherited,
        unsynced,
        powerLosses,
        clockStartUs,
        origin,
        whole: [],
        crashing: [],
        timed: null,
        idle: null,
      };
    });
  }

  #takeFailure({ process }: Local): string | null {
    return (this.#system.processes[process]!.machine as ReportingMachine).takeFailure?.() ?? null;
  }

  #countRules(stimulus: Stimulus, effects: readonly Effect<MachineTypes>[]): void {
    const count = (rule: string) => this.rules.set(rule, (this.rules.get(rule) ?? 0) + 1);
    if (stimulus.kind === "message") count(messageDetail(this.#system, stimulus.message));
    for (const effect of effects) if (effect.kind === "note") count(effect.name);
  }

  /** Throws if the last step depends on something that this search leaves out. */
  #checkUses({ process }: Local): void {
    const { machine } = this.#system.processes[process]!;
    const { opaqueReason, changesParts } = machine as ReportingMachine;
    if (typeof opaqueReason === "string") throw new SearchStop("unsupported", opaqueReason);
    if (changesParts === true && !this.#precision.hasAliases) throw new SearchRestart({ hasAliases: true });
  }
}

/** Whether a machine takes a step or starts in a move. */
export function isStep({ local, stimulus: { kind } }: Origin): boolean {
  return local.state === null ? kind === "restart" : kind === "message" || kind === "timer" || kind === "request";
}

/** Returns the outcomes of a whole step, one for each combination of its choices. */
export function alternativesOf(first: Outcome): readonly Outcome[] {
  const all = [first];
  for (let next = first.alternative; next !== null; next = next.alternative) all.push(next);
  return all;
}

/** Returns the outcome of a step that does nothing, or of an input that finds a process down. */
export function idleOutcome(local: Local): Outcome {
  local.idle ??= {
    next: local,
    batches: NONE,
    replies: NONE,
    started: NONE,
    crash: null,
    failure: null,
    change: null,
    isExcluded: false,
    stepped: local.state,
    effects: NONE,
    atUs: null,
    picks: NONE,
    alternative: null,
  };
  return local.idle;
}

/** Whether two states are the same, or plain objects whose fields are. It saves encoding most copies of a state. */
function hasSameFields(one: unknown, other: unknown): boolean {
  if (Object.is(one, other)) return true;
  const isPlain = (value: unknown): value is Record<string, unknown> =>
    typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
  if (!isPlain(one) || !isPlain(other)) return false;
  const keys = Object.keys(one);
  let i = 0;
  for (const key in other) if (key !== keys[i++] || !Object.is(fieldOf(one, key), fieldOf(other, key))) return false;
  return i === keys.length;
}
