import { difference, type EqualItems } from "../../../models/kernel/contract.ts";
import {
  type BootReading,
  type DiskFormat,
  type Input,
  type Machine,
  type MachineTypes,
  NO_EFFECTS,
  type ProcessId,
  type Receive,
  type Step,
} from "../../../models/kernel/index.ts";
import { ConditionError, type ContractError } from "../../engine/harness/run/condition-error.ts";
import { truncate, withoutColors } from "../../engine/narration/text.ts";
import type { Picker } from "../../engine/simulator/choices.ts";
import { type Choosing, choosing } from "./choice.ts";
import { CallChunks } from "./chunks.ts";
import { copySelected, deepCopy, isReference, pathTo, referrersIn, shapeOf } from "./objects.ts";
import { type Arguments, contractError, describeCall, type FunctionName, locate, placeIn, show } from "./places.ts";
import { chunkedSteps, NO_DISK, running, type UserProcess, writeFields } from "./processes.ts";
import { type Addresses, effectProblem, RETURNS_PROMISE, stepProblem } from "./results.ts";
import { type Change, NO_CHANGES, restore, Snapshot } from "./snapshot.ts";
import { EXTREMES, silently, traps, type Use, withOtherValues, withTraps } from "./traps.ts";
import { callWatched, EndlessCall, RAISE_LIMIT } from "./watched-calls.ts";

/** A user's machines, and the facts about them that outlast a run. */
export interface Subject<T extends MachineTypes> extends Addresses {
  readonly members: ReadonlyMap<ProcessId, UserProcess<T>>;
  readonly requests: Set<unknown>;
  /** Opaque objects that no call has created, such as a function in a config. A state may hold them. */
  readonly constants: WeakSet<object>;
  /** Whether an audit has found that the machine changes messages or records after it has returned them. */
  reusesEffects: boolean;
  /** The number of further calls of conditions whose changes in place are undone. Infinite once one has made any. */
  conditionChecksLeft: number;
  /** The first error of an audit. Hidden state may show only once, but it spoils all later runs too. */
  auditError: ContractError | null;
}

/** The data that the guards of one system's processes share. */
export class Shared {
  failure: string | null = null;
  /** Whether the failure is a call that does not return, and not an exception. */
  isEndless = false;
  /** Reports such a failure, if its property is checked. */
  onEndless: ((failure: string) => void) | null = null;
  opaqueReason: string | null = null;
  changesParts = false;
  /** The first boot of each process in a group of walks, unless it has made a choice. */
  boots: Map<ProcessId, { readonly given: Arguments; readonly step: unknown }> | null = null;
  picker: Picker | null = null;
  /** The lines that the latest step or boot has written to the console. Null unless the run has a trace. */
  printed: string[] | null = null;
  /** The chunks in the first argument of the latest call, if it has any. They are valid until other code runs. */
  chunks: CallChunks | null = null;
  /** The state that the latest step has returned, if it may have chunks and has not been hashed yet. */
  chunkedState: unknown = undefined;
  /** Called after a function of the disk has thrown, because no hook of a monitor follows those calls. */
  onDiskFailure: (() => void) | null = null;
  /** Called after each call during an audit. */
  record: ((process: ProcessId, name: FunctionName, given: Arguments, outcome: unknown) => void) | null = null;
}

/** The outcome of a call that has thrown. */
export class Thrown {
  readonly error: unknown;

  constructor(error: unknown) {
    this.error = error;
  }
}

/** Whether an outcome is that of a call which did not return. Repeating such a call is slow. */
export function isEndless(outcome: unknown): boolean {
  return outcome instanceof Thrown && outcome.error instanceof EndlessCall;
}

const MESSAGE_LENGTH_MAX = 500;

/** The snapshot for the next call. Null during a call, in case the machine is built from another guarded machine. */
let spare: Snapshot | null = new Snapshot();

/**
 * The machine of one process, made safe to simulate. Calls leave their arguments unchanged, even if the user's code
 * changes them in place, unless the state is opaque. An exception or an endless loop is kept for {@link takeFailure},
 * and its call has no effect. Any other breach of the contract throws a `ContractError`.
 */
export class GuardedMachine<T extends MachineTypes> implements Machine<T> {
  readonly disk: DiskFormat<T>;
  readonly shared: Shared;
  /** Whether this process's state is opaque. It then changes in place, and all that enters or leaves it is copied. */
  isLive = false;
  readonly subject: Subject<T>;
  readonly member: UserProcess<T>;
  readonly #format: DiskFormat<T>;
  readonly #process: ProcessId;
  readonly #choosing: Choosing;
  #hasBooted = false;

  constructor(subject: Subject<T>, process: ProcessId, shared: Shared) {
    this.subject = subject;
    this.#process = process;
    this.shared = shared;
    this.member = subject.members.get(process)!;
    this.#format = this.member.machine.disk ?? (NO_DISK as unknown as DiskFormat<T>);
    const { empty, file, syncsAtBoot = false } = this.#format;
    this.#choosing = { process, shared, input: shared, position: 0 };
    const disk: DiskFormat<T> = {
      empty,
      syncsAtBoot,
      write: (durable, record) => this.#useDisk("disk.write", durable, record, durable),
      pieces: (record) => this.#useDisk("disk.pieces", record, undefined, [record]),
    };
    if (file !== undefined) disk.file = (record) => this.#useDisk("disk.file", record, undefined, "");
    this.disk = disk;
  }

  /**
   * A sentence that names a field of some process's state that cannot be copied, or null. It is set by the boot that
   * creates the field, or at the latest by the first step that is given the field.
   */
  get opaqueReason(): string | null {
    return this.shared.opaqueReason;
  }

  /** Whether some call has changed an object inside its state or its disk in place. */
  get changesParts(): boolean {
    return this.shared.changesParts;
  }

  /** Returns the explanation of the first exception in any process since the last call of this method, or null. */
  takeFailure(): string | null {
    const { failure } = this.shared;
    this.shared.failure = null;
    return failure;
  }

  boot(durable: T["durable"], config: T["config"], reading: BootReading): Step<T> {
    // A restart must give new objects, because messages in flight may hold parts of the old state.
    const isFirst = !this.#hasBooted;
    this.#hasBooted = true;
    this.shared.printed &&= [];
    const known = isFirst ? this.shared.boots?.get(this.#process) : undefined;
    if (known !== undefined && isSameBoot(known.given, durable, config, reading)) return known.step as Step<T>;
    const outcome = this.call("boot", durable, config, reading);
    if (isFirst && !(outcome instanceof Thrown) && this.#choosing.position === 0)
      this.shared.boots?.set(this.#process, { given: [durable, config, reading], step: outcome });
    return outcome instanceof Thrown ? { state: null, effects: NO_EFFECTS } : (outcome as Step<T>);
  }

  step(state: T["state"], input: Input<T>): Step<T> {
    if (input.kind === "request") this.subject.requests.add(input.id);
    this.shared.printed &&= [];
    const outcome = this.call("step", state, input, undefined);
    this.shared.chunkedState = this.shared.chunks === null ? undefined : stateOf(outcome);
    if (!(outcome instanceof Thrown)) return outcome as Step<T>;
    // An endless loop leaves a live state with values that depend on when it was stopped.
    return { state: this.isLive && isEndless(outcome) ? null : state, effects: NO_EFFECTS };
  }

  /** Calls a function of the machine with all checks. Returns its result, or a {@link Thrown}. */
  call(name: FunctionName, a: unknown, b: unknown, c: unknown): unknown {
    // A closure here would be allocated in every call.
    if (!traps.areInstalled) return withTraps(this.call.bind(this, name, a, b, c));
    // A run without properties goes on after an endless call, and could meet the slow loop thousands of times.
    if (this.shared.isEndless && this.shared.failure !== null) return new Thrown(new EndlessCall());
    traps.wasRead = false;
    this.#chooseFor(name, b, c);
    let outcome = this.#isolate(name, a, b, c);
    if (traps.deferred !== null) this.#refuseDeferred(name, [a, b, c]);
    if (traps.wasRead && !this.#isLiveStep(name) && !isEndless(outcome)) this.#checkSources(name, [a, b, c], outcome);
    if (outcome instanceof Thrown) this.#fail(name, [a, b, c], outcome.error);
    else if (name === "step" || name === "boot") outcome = this.#checkStep(name, a, b, c, outcome);
    else if (outcome instanceof Promise) this.#refuse(name, [a, b, c], RETURNS_PROMISE, outcome);
    else if (name === "disk.pieces" && !Array.isArray(outcome))
      this.#refuse(name, [a, b, c], `returns ${show(outcome)}, not a list of records`, outcome);
    this.shared.record?.(this.#process, name, [a, b, c], outcome);
    return outcome;
  }

  #useDisk<R>(name: FunctionName, a: unknown, b: unknown, fallback: R): R {
    const format = this.#format;
    if (
      typeof (name === "disk.write" ? format.write : name === "disk.pieces" ? format.pieces : format.file) !==
      "function"
    )
      throw contractError(`${this.#process} writes to its disk, but machine.${name} is not a function`, null);
    const outcome = this.call(name, a, b, undefined);
    if (!(outcome instanceof Thrown)) return outcome as R;
    this.shared.onDiskFailure?.();
    return fallback;
  }

  /** Makes all repetitions of a call, also on copies of its arguments, take the same choices. */
  #chooseFor(name: FunctionName, b: unknown, c: unknown): void {
    this.#choosing.input = (name === "boot" ? c : b) as object;
  }

  #invoke(name: FunctionName, a: unknown, b: unknown, c: unknown, chunks: CallChunks | null = null): unknown {
    this.shared.chunks = chunks;
    const outerProcess = running.process;
    running.process = this.member;
    const wasArmed = traps.isArmed;
    const outer = choosing.current;
    traps.isArmed = true;
    // If a machine is built from another guarded machine, the outer guard makes all choices.
    choosing.current = outer ?? (name === "step" || name === "boot" ? this.#choosing : null);
    this.#choosing.position = 0;
    try {
      return callWatched(GuardedMachine.#dispatch, this, name, a, b, c);
    } catch (error) {
      return new Thrown(error);
    } finally {
      traps.isArmed = wasArmed;
      running.process = outerProcess;
      choosing.current = outer;
    }
  }

  static #dispatch<T extends MachineTypes>(
    guard: GuardedMachine<T>,
    name: FunctionName,
    a: unknown,
    b: unknown,
    c: unknown,
  ): unknown {
    const { machine } = guard.member;
    const { chunks } = guard.shared;
    if (name === "step" && chunks !== null && chunkedSteps.has(machine.step))
      return chunkedSteps.get(machine.step)!(a as never, b as never, chunks);
    if (name === "step") return machine.step(a, b as Input<T>);
    if (name === "disk.write") return guard.#format.write(a, b);
    if (name === "boot") return machine.boot(a, b, c as BootReading);
    return name === "disk.pieces" ? guard.#format.pieces(a) : guard.#format.file!(a);
  }

  // ---- Changes in place

  #isLiveStep(name: FunctionName): boolean {
    return this.isLive && name === "step";
  }

  /** Calls a function as if its arguments were passed by value. */
  #isolate(name: FunctionName, a: unknown, b: unknown, c: unknown): unknown {
    if (this.isLive && (name === "step" || name === "boot")) return this.#invokeLive(name, a, b, c);
    // An audit needs the chunks of the disk for its copy of the result.
    if (name === "disk.write" && this.#format.write === writeFields && this.shared.record === null)
      return this.#invoke(name, a, b, c);
    const snapshot = spare ?? new Snapshot();
    spare = null;
    try {
      snapshot.clear();
      const found = new CallChunks(snapshot);
      snapshot.add(a, found);
      const chunks = found.isEmpty ? null : found;
      if (snapshot.hasOpaque && name === "step" && this.#becomesLive(a)) return this.#invokeLive(name, a, b, c);
      const firstCount = snapshot.count;
      // Copying the top level of an input is cheaper than recording it.
      const input = name === "step" ? copyOfInput(b as Input<MachineTypes>) : null;
      snapshot.add(input === null ? b : input.kind === "request" ? input.body : (input as Receive<unknown>).message);
      snapshot.add(c);
      if (snapshot.hasOpaque && name === "boot") for (const one of opaquePartsOf(b)) this.subject.constants.add(one);
      let outcome = this.#invoke(name, a, input ?? b, c, chunks);
      const changes = chunks?.finish() ?? snapshot.changes() ?? NO_CHANGES;
      if (changes.length > 0) {
        const ofFirst = changes.filter(({ position }) => position < firstCount);
        const ofOthers = changes.filter(({ position }) => position >= firstCount);
        outcome = this.#undo(name, [a, b, c], outcome, ofFirst, ofOthers, chunks);
      }
      if (name !== "boot") return outcome;
      snapshot.clear();
      snapshot.add(stateOf(outcome));
      return snapshot.hasOpaque ? this.#bootAgain([a, b, c], outcome) : outcome;
    } finally {
      spare = snapshot;
    }
  }

  /**
   * Restores the arguments of a call that has changed them. Returns the outcome with copies of the changed objects.
   *
   * @param ofFirst the changes in the first argument
   */
  #undo(
    name: FunctionName,
    given: Arguments,
    outcome: unknown,
    ofFirst: readonly Change[],
    ofOthers: readonly Change[],
    chunks: CallChunks | null,
  ): unknown {
    const [a, b, c] = given;
    const changed = new Set(ofFirst.map(({ object }) => object));
    this.shared.changesParts ||= [...changed].some((object) => object !== a);
    const isShared = ofOthers.some(({ object }) => changed.has(object));
    for (const { object } of ofOthers) changed.add(object);
    const isChanged = (object: object) => changed.has(object);
    // An unchanged chunk holds neither a changed object nor an opaque one, and a record holds only copies.
    const referrers = referrersIn(outcome instanceof Thrown ? null : outcome, chunks);
    const copy = copySelected(outcome, isChanged, referrers);
    restore(ofFirst);
    restore(ofOthers);
    // A message can hold an object of its receiver's state. Changing one of the two must not change the other.
    if (isShared) return silently(() => this.#isolate(name, a, copySelected(b, isChanged), c));
    if (name === "disk.write" && outcome === undefined)
      this.#refuse(name, given, "returns nothing, but must return the content of the disk", outcome);
    // A new closure refers to the changed objects themselves, and not to their copies.
    if (name === "step" && [...referrers.keys()].some(isOpaque) && this.#becomesLive(stateOf(copy)))
      return silently(() => this.#invokeLive(name, deepCopy(a), b, c));
    return copy;
  }

  /** Handles a boot whose state has opaque parts. Those that a second boot returns too are constants of a module. */
  #bootAgain([a, b, c]: Arguments, outcome: unknown): unknown {
    const { constants } = this.subject;
    const unknown = opaquePartsOf(stateOf(outcome)).filter((one) => !constants.has(one));
    if (unknown.length === 0) return outcome;
    const again = silently(() => this.#invokeLive("boot", a, b, c));
    const parts = referrersIn(stateOf(again));
    for (const one of unknown) if (parts.has(one)) constants.add(one);
    return this.#becomesLive(stateOf(outcome)) ? again : outcome;
  }

  /** Leaves the state live from now on if it cannot be copied, and returns whether that is so. */
  #becomesLive(state: unknown): boolean {
    const { constants } = this.subject;
    const part = opaquePartsOf(state).find((one) => !constants.has(one));
    if (part === undefined) return false;
    const path = pathTo(state, "state", (one) => one === part);
    const what =
      typeof part === "function" ? "a function" : `a ${part.constructor?.name || "value"} with private contents`;
    this.shared.opaqueReason ??= `${path} of ${this.#process} is ${what}, which cannot be copied`;
    this.isLive = true;
    // A live state changes in place, and may hold parts of any first state.
    this.shared.boots?.clear();
    this.shared.boots = null;
    return true;
  }

  #invokeLive(name: FunctionName, a: unknown, b: unknown, c: unknown): unknown {
    return this.#invoke(name, name === "step" ? a : deepCopy(a), deepCopy(b), deepCopy(c));
  }

  // ---- Breaches of the contract

  /** Validates the result of a boot or a step, and returns it with its own list of effects. */
  #checkStep(name: FunctionName, a: unknown, b: unknown, c: unknown, result: unknown): Step<T> {
    const problem = stepProblem(result, name === "step" ? a : undefined);
    if (problem !== null) this.#refuse(name, [a, b, c], problem, result);
    const { state, effects } = result as Step<T>;
    for (let i = 0; i < effects.length; i++) {
      const ofEffect = effectProblem(effects[i], this.subject, this.member.machine.disk !== undefined);
      if (ofEffect !== null) this.#refuse(name, [a, b, c], ofEffect, result, i);
    }
    if (effects.length === 0) return { state, effects: NO_EFFECTS };
    return { state, effects: this.isLive || this.subject.reusesEffects ? deepCopy(effects) : effects.slice() };
  }

  /** Repeats a call that has read randomness or real time, and throws if other values give another result. */
  #checkSources(name: FunctionName, given: Arguments, outcome: unknown): void {
    for (const extreme of EXTREMES) {
      const { result, uses } = silently(() => withOtherValues(extreme, () => this.#isolate(name, ...given)));
      const found = differenceOf(outcome, result);
      if (found !== null && uses.length > 0) throw sourceError(describeCall(this.#process, name, given), uses, found);
    }
  }

  #refuseDeferred(name: FunctionName, given: Arguments): never {
    const { source, place } = traps.deferred!;
    traps.deferred = null;
    const call = describeCall(this.#process, name, given);
    throw contractError(`${call} calls ${source}, whose callback cannot be simulated. Use a setTimer effect`, place);
  }

  #refuse(name: FunctionName, given: Arguments, problem: string, result: unknown, effect?: number): never {
    ignoreRejection(result);
    throw contractError(`${describeCall(this.#process, name, given)} ${problem}`, this.locate(name, given, effect));
  }

  #fail(name: FunctionName, given: Arguments, error: unknown): void {
    if (error instanceof ConditionError) throw error;
    if (this.shared.failure !== null && !(error instanceof EndlessCall)) return;
    const { stack, message } = Object(error) as Partial<Error>;
    const text = withoutColors(stack !== undefined && message !== undefined ? String(error) : show(error));
    const place = placeIn(stack) ?? (this.#isLiveStep(name) ? null : this.locate(name, given));
    const thrown = truncate(text.replace(/\s+/g, " ").trim(), MESSAGE_LENGTH_MAX);
    const call = describeCall(this.#process, name, given);
    const at = place === null ? "" : ` (at ${place})`;
    this.shared.isEndless = error instanceof EndlessCall;
    this.shared.failure = this.shared.isEndless
      ? `${call} does not return${at}. ${RAISE_LIMIT}`
      : `${call} throws ${thrown}${at}`;
  }

  /**
   * Repeats a step or a boot on copies of its arguments, which `watch` may wrap. Returns null if the state cannot be
   * copied, or if the call throws.
   */
  repeat(name: "step" | "boot", given: Arguments, watch: (argument: unknown) => unknown): Step<T> | null {
    if (this.#isLiveStep(name)) return null;
    this.#chooseFor(name, given[1], given[2]);
    const [a, b, c] = given.map((argument) => watch(deepCopy(argument)));
    const outcome = silently(() => this.#invoke(name, a, b, c));
    return outcome instanceof Thrown ? null : (outcome as Step<T>);
  }

  /** Repeats a call to find the line of an effect, or else some line of the function. */
  locate(name: FunctionName, [a, b, c]: Arguments, effect?: number): string | null {
    this.#chooseFor(name, b, c);
    const copies: Arguments = [this.#isLiveStep(name) ? a : deepCopy(a), deepCopy(b), deepCopy(c)];
    const place = silently(() => locate((given) => ignoreRejection(this.#invoke(name, ...given)), copies, effect));
    traps.deferred = null;
    return place;
  }
}

/** Describes the first difference between the outcomes of two equal calls, or returns null. */
export function differenceOf(first: unknown, second: unknown, known?: EqualItems): string | null {
  if (!(first instanceof Thrown || second instanceof Thrown)) return difference(first, second, "result", known);
  if (first instanceof Thrown && second instanceof Thrown) return null;
  const { error } = (first instanceof Thrown ? first : second) as Thrown;
  if (error instanceof EndlessCall) return "only one of the two calls returns";
  return `only one of the two calls throws ${error instanceof Error ? String(error) : show(error)}`;
}

/** Creates the error for a call whose result depends on randomness or real time. */
export function sourceError(call: string, uses: readonly Use[], found: string): ContractError {
  const sources = [...new Set(uses.map(({ source }) => source))];
  const random = uses.find(({ source }) => /random/i.test(source));
  const advice = random
    ? "For a random delay, give setTimer a range; for other choices, call choose"
    : "Read the time from input.now or input.wall";
  return contractError(`${call} depends on ${sources.join(" or ")} (${found}). ${advice}`, (random ?? uses[0]!).place);
}

function isSameBoot(given: Arguments, durable: unknown, config: unknown, reading: BootReading): boolean {
  const { now, wall, hostBoots } = given[2] as BootReading;
  return (
    given[0] === durable &&
    given[1] === config &&
    now === reading.now &&
    wall === reading.wall &&
    hostBoots === reading.hostBoots
  );
}

function copyOfInput(input: Input<MachineTypes>): Input<MachineTypes> {
  const { now, wall } = input;
  if (input.kind === "receive") return { kind: "receive", now, wall, from: input.from, message: input.message };
  if (input.kind === "timer") return { kind: "timer", now, wall, name: input.name };
  return { kind: "request", now, wall, id: input.id, body: input.body };
}

function isOpaque(object: object): boolean {
  return shapeOf(object) === "opaque";
}

function opaquePartsOf(value: unknown): readonly object[] {
  return [...referrersIn(value).keys()].filter(isOpaque);
}

function stateOf(outcome: unknown): unknown {
  return isReference(outcome) ? (outcome as Partial<Step<MachineTypes>>).state : undefined;
}

/** An unhandled rejection would end the process before the breach is reported. */
function ignoreRejection(result: unknown): void {
  if (result instanceof Promise) result.catch(() => {});
}

/** Returns the guard of a process, or null if the process does not run a user's machine. */
export function guardOf(process: object | undefined): GuardedMachine<MachineTypes> | null {
  const machine = (process as { readonly machine?: unknown } | undefined)?.machine;
  return machine instanceof GuardedMachine ? machine : null;
}
