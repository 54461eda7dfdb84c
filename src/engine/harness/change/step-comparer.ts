/**
 * Compares the steps of a run with those of the base revision. Machines are pure, so the base's machine can repeat a
 * single step with the same state and input. That needs no second run, and no difference shifts the timing of later steps.
 */
import type { Effect, MachineTypes, Step } from "../../../../models/kernel/index.ts";
import { clearAllCaches } from "../../simulator/lru-cache.ts";
import type { ProcessSpec, System } from "../../simulator/system.ts";
import { ELSEWHERE, LEVEL, type Level, type RunEffect } from "../campaign/change-effect.ts";
import { type AnyMachine, intercepted, type MachineCall, makeCall } from "../edits/machine-calls.ts";
import { type RunOptions, type RunResult, runScenario } from "../run/run.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import { findChangedShape, findDifference } from "./values.ts";

/** The global variable through which instrumented code reaches {@link recorder}. */
export const RECORDER_GLOBAL = "$seatrialChange";

/** The calls of instrumented code since they were last taken. */
export const recorder = {
  /** The numbers of the changed functions that were called. */
  functions: new Set<number>(),
  /** Whether any function of a changed file was called. */
  isInFile: false,
  /** The URLs of the instrumented files that were loaded. */
  files: new Set<string>(),
};

/** The two versions of a suite that a comparison needs. */
export interface Versions {
  /** The suite under test, with the calls of the recorder. */
  readonly instrumented: AnySuite;
  readonly base: AnySuite;
  /** Whether to compare even the steps that call no changed function. */
  readonly comparesAll: boolean;
}

/** A call whose results differ. */
export interface DifferingCall extends MachineCall {
  readonly process: string;
  readonly before: unknown;
  readonly after: unknown;
}

/** The members that the guard of a user's machine adds. */
interface Guard {
  readonly isLive?: boolean;
  /** Makes a call on copies of its arguments. Returns null if it throws. */
  repeat?(name: "step" | "boot", given: readonly unknown[], watch: (argument: unknown) => unknown): unknown;
  takeFailure?(): string | null;
}

type Process = ProcessSpec<MachineTypes>;

/** Runs a scenario with the comparison. The result is null if the run ends with an error. */
export function compareRun(versions: Versions, scenario: Scenario, options: RunOptions = {}) {
  const comparer = new StepComparer(versions, scenario);
  let result: RunResult | null = null;
  try {
    result = runScenario(comparer.suite, scenario, options);
  } catch {
    // The caller runs the scenario with the suite itself, whose error has the right stack.
  }
  return { result, effect: comparer.finish(), call: comparer.call };
}

/** Returns the effects of a step that other processes, clients or the disk can notice. */
export function visibleEffectsOf(step: unknown): readonly Effect<MachineTypes>[] {
  return (step as Step<MachineTypes>).effects.filter(({ kind }) => kind !== "note");
}

/** Watches one run. */
export class StepComparer {
  /** The suite with which to make that run. */
  readonly suite: AnySuite;
  readonly effect: RunEffect;
  /** The call of `effect.step`. */
  call: DifferingCall | null = null;
  readonly #base: AnySuite;
  #comparesAll: boolean;
  #world: { readonly events: number; readonly now: number; readonly originUs: number } | undefined;
  #baseProcesses: readonly Process[] | undefined;
  /** The first boot of each process, and its result. */
  readonly #boots = new Map<Process, readonly [MachineCall, unknown]>();
  /** The base's version of each process that had a step to compare. Null if its steps cannot be compared. */
  readonly #counterparts = new Map<Process, Process | null>();
  /** The functions whose steps have had other effects. Further comparisons would add nothing. */
  readonly #settled = new Set<number>();

  constructor({ instrumented, base, comparesAll }: Versions, scenario: Scenario) {
    this.#base = base;
    this.#comparesAll = comparesAll;
    this.effect = {
      scenario,
      level: LEVEL.none,
      step: null,
      reached: new Set(),
      compared: new Set(),
      differed: new Set(),
      outside: new Set(),
      obstacles: new Set(),
    };
    this.suite = {
      ...instrumented,
      system: (given) => this.#watch(() => instrumented.system(given)),
      clients: (world, given) => {
        this.#world = world;
        return instrumented.clients?.(world, given) as never;
      },
    };
  }

  finish(): RunEffect {
    for (const number of takeCalls()) this.effect.outside.add(number);
    return this.effect;
  }

  #watch(build: () => System<MachineTypes>): System<MachineTypes> {
    // With a cached value, the functions that a run calls would depend on the runs before it.
    clearAllCaches();
    takeCalls();
    const system = build();
    // A function that builds the system may have changed a config, or a value that a machine keeps.
    this.#comparesAll ||= recorder.functions.size > 0;
    const processes = system.processes.map((process) => ({
      ...process,
      machine: intercepted(process.machine, (call) => this.#make(process, call)),
    }));
    return { ...system, processes };
  }

  #make(process: Process, call: MachineCall): unknown {
    const { effect } = this;
    if (recorder.functions.size > 0) this.finish();
    recorder.isInFile = false;
    const result = makeCall(process.machine, call);
    if (call.name === "boot" && !this.#boots.has(process)) this.#boots.set(process, [call, result]);
    if (recorder.isInFile) this.#raise(LEVEL.file);
    if (recorder.functions.size === 0 && !this.#comparesAll) return result;
    const called = takeCalls();
    for (const number of called) effect.reached.add(number);
    if (called.length > 0) this.#raise(LEVEL.function);
    const causes = called.length > 0 ? called : [ELSEWHERE];
    if (causes.every((cause) => this.#settled.has(cause))) return result;
    try {
      this.#compare(process, call, result, causes);
    } catch {
      effect.obstacles.add(`the base's machine throws in a call of ${call.name}`);
    }
    takeCalls();
    return result;
  }

  #compare(process: Process, call: MachineCall, after: unknown, causes: readonly number[]): void {
    const { effect } = this;
    if ((process.machine as Guard).isLive === true) {
      effect.obstacles.add("a state cannot be copied");
      return;
    }
    if (!this.#counterparts.has(process)) {
      // An exception leaves the process without a counterpart.
      this.#counterparts.set(process, null);
      this.#counterparts.set(process, this.#counterpartOf(process));
    }
    const other = this.#counterparts.get(process)!;
    if (other === null || (other.machine === process.machine && call.name !== "boot")) return;
    const before = repeatCall(other, call);
    if (recorder.functions.size > 0) {
      effect.obstacles.add("a state holds changed code, which the base's machine would call too");
      return;
    }
    const level = levelOf(call, before, after);
    for (const cause of causes) {
      effect.compared.add(cause);
      if (level !== null) effect.differed.add(cause);
      if (level === LEVEL.effects) this.#settled.add(cause);
    }
    if (level === null || level <= effect.level) return;
    const { events, now, originUs } = this.#world!;
    effect.level = level;
    effect.step = { event: events + 1, atMs: (now - originUs) / 1000 };
    this.call = { ...call, process: process.id, before, after };
  }

  /** Returns the base's version of a process, unless the first states of the two have different shapes. */
  #counterpartOf(process: Process): Process | null {
    const { obstacles, scenario } = this.effect;
    this.#baseProcesses ??= this.#base.system(scenario).processes;
    const other = this.#baseProcesses.find(({ id }) => id === process.id);
    if (other === undefined) {
      obstacles.add(`the base has no process ${process.id}`);
      return null;
    }
    const [boot, booted] = this.#boots.get(process) ?? [];
    if (boot === undefined) return other;
    const [before, after] = [repeatCall(other, boot), booted].map((step) => (step as Step<MachineTypes>).state);
    // The methods of an instance would read the present values, even in a step of the base.
    const path = findChangedShape(before, after, this.#comparesAll);
    if (path !== null) obstacles.add(`the shape or the class of state${path} differs from the base's`);
    return path === null ? other : null;
  }

  #raise(level: Level): void {
    if (level > this.effect.level) this.effect.level = level;
  }
}

function takeCalls(): readonly number[] {
  const called = [...recorder.functions];
  if (called.length > 0) recorder.functions.clear();
  return called;
}

/** Makes a call with the base's machine, which boots with its own config. */
function repeatCall({ machine, config }: Process, { name, given }: MachineCall): unknown {
  const guard = machine as AnyMachine & Guard;
  const own = name === "boot" ? given.with(1, config) : given;
  const result =
    guard.repeat !== undefined && (name === "boot" || name === "step")
      ? guard.repeat(name, own, (argument) => argument)
      : makeCall(machine, { name, given: own });
  const hasThrown = guard.takeFailure?.() || (result === null && (name === "boot" || name === "step"));
  if (hasThrown) throw new Error("the guard has caught an exception");
  return result;
}

function levelOf({ name }: MachineCall, before: unknown, after: unknown): Level | null {
  if (name !== "boot" && name !== "step") return findDifference(before, after) && LEVEL.state;
  if (findDifference(visibleEffectsOf(before), visibleEffectsOf(after)) !== null) return LEVEL.effects;
  return findDifference((before as Step<MachineTypes>).state, (after as Step<MachineTypes>).state) && LEVEL.state;
}
