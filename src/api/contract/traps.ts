/**
 * Traps on the sources of randomness, real time and deferred work, and on the console. Replacing them for each call
 * would cost more than a step, so they stay until the scope ends. Outside a call of a machine, they only pass the call on.
 */
import { inScope, onLeavingScope, replaceInScope } from "../../engine/simulator/scope/index.ts";
import { CONSOLE_METHODS, isDebugged, keepOutput } from "./output.ts";
import { currentPlace, isCalledByUser } from "./places.ts";

/** In a repeated call, the traps return values from the low end or the high end of their range. */
export type Extreme = "low" | "high";
export const EXTREMES: readonly Extreme[] = ["low", "high"];

/** A call of a trapped function. */
export interface Use {
  readonly source: string;
  readonly place: string | null;
}

/** The state of the traps. The guard sets it before each call of a machine, and reads it afterwards. */
export const traps = {
  /** False outside the scope, and inside it until the first call of a machine. */
  areInstalled: false,
  isArmed: false,
  /** Whether the call has read a source of randomness or time. */
  wasRead: false,
  /** The first work that the call has deferred. */
  deferred: null as Use | null,
};

/** The repetition in progress, if there is one. */
let trial: { readonly extreme: Extreme; readonly uses: Use[]; reads: number } | null = null;

/** Later draws of a repeated call are really random, so that a loop which waits for a different value ends. */
const EXTREME_DRAWS = 8;
/** About ten years, in a number that changes every digit of a time. */
const LEAP_MS = 333_333_333_333;

/** Returns the replacement for the real result of a source. */
type Vary = (real: never, isHigh: boolean, reads: number, given: readonly unknown[]) => unknown;

const asFraction: Vary = (real: number, isHigh, reads) => (reads > EXTREME_DRAWS ? real : isHigh ? 1 - 2 ** -53 : 0);
const asInteger: Vary = (real: number, isHigh, reads, given) => {
  const [min, max] = (given.length === 1 ? [0, given[0]] : given) as [number, number];
  return reads > EXTREME_DRAWS ? real : isHigh ? max - 1 : min;
};
const asItIs: Vary = (real: unknown) => real;
const varyMs = (real: number, isHigh: boolean, reads: number) => (isHigh ? real + reads * LEAP_MS : 0);
const asDate: Vary = (real: Date | string, isHigh, reads) => {
  const date = new Date(varyMs(new Date(real).getTime(), isHigh, reads));
  return typeof real === "string" ? String(date) : date;
};
const asPair: Vary = (real: [number, number], isHigh, reads) => [varyMs(real[0], isHigh, reads), isHigh ? real[1] : 0];
const asNanoseconds: Vary = (real: bigint, isHigh, reads) =>
  isHigh ? real + BigInt(reads * LEAP_MS) * 1_000_001n : 0n;

type Holder = Record<string, unknown>;
type Trapped = (...given: unknown[]) => unknown;
const globals = globalThis as unknown as Record<string, Holder | undefined>;
const builtIn = (name: string) => globalThis.process?.getBuiltinModule?.(name) as Holder | undefined;

/** A trapped function, and the trap that was last installed for it. A source without `vary` defers work. */
interface Source {
  readonly name: string;
  readonly holder: () => Holder | undefined;
  readonly key: string;
  readonly vary: Vary | null;
  installed: unknown;
}

function sourcesOf(prefix: string, holder: Source["holder"], functions: Record<string, Vary | null>): Source[] {
  return Object.entries(functions).map(([key, vary]) => ({ name: prefix + key, holder, key, vary, installed: null }));
}

const SOURCES: readonly Source[] = [
  ...sourcesOf("Math.", () => globals["Math"], { random: asFraction }),
  ...sourcesOf("Date.", () => globals["Date"], { now: varyMs }),
  ...sourcesOf("new ", () => globals, { Date: asDate }),
  ...sourcesOf("", () => globals, { setTimeout: null, setInterval: null, setImmediate: null, queueMicrotask: null }),
  ...sourcesOf("performance.", () => globals["performance"], { now: varyMs }),
  ...sourcesOf("process.", () => globals["process"], { hrtime: asPair, uptime: varyMs, nextTick: null }),
  ...sourcesOf("process.hrtime.", () => globals["process"]?.["hrtime"] as Holder, { bigint: asNanoseconds }),
  ...sourcesOf("crypto.", () => globals["crypto"], { getRandomValues: asItIs, randomUUID: asItIs }),
  ...sourcesOf("crypto.", () => builtIn("node:crypto"), {
    randomBytes: asItIs,
    randomFillSync: asItIs,
    randomInt: asInteger,
    randomUUID: asItIs,
  }),
];

/** Test frameworks replace these, with fake timers or spies. While they are our traps, no source is checked again. */
const SENTINELS = SOURCES.slice(0, 4);
const allTraps = new WeakSet<object>();
/** Each scope gets the same traps, so that V8 can keep the code that it has optimized for them. */
const trapsByOriginal = new WeakMap<object, Trapped>();

/** Calls `work` inside the scope, with all traps installed. */
export function withTraps<R>(work: () => R): R {
  return inScope(() => {
    installTraps();
    return work();
  });
}

/** Installs the traps that are missing, because the scope is new, or because a user's code has replaced a function. */
export function installTraps(): void {
  if (traps.areInstalled && SENTINELS.every(({ holder, key, installed }) => holder()?.[key] === installed)) return;
  onLeavingScope(() => {
    traps.areInstalled = false;
    updateImportedNames();
  });
  traps.areInstalled = true;
  for (const source of SOURCES) {
    const holder = source.holder();
    const original = holder?.[source.key] as Trapped;
    const trap = install(holder, source.key, () => trapOf(source, original));
    // Libraries recognize a date by `value.constructor === Date`.
    if (trap !== null && source.key === "Date" && original.prototype.constructor === original)
      replaceInScope(original.prototype, "constructor", trap);
    source.installed = holder?.[source.key];
  }
  if (!isDebugged()) for (const key of CONSOLE_METHODS) install(globals["console"], key, consoleTrapOf);
  updateImportedNames();
}

/** Replaces a function with its trap. Returns the trap, or null if the function is missing or is a trap already. */
function install(holder: Holder | undefined, key: string, create: (original: Trapped) => Trapped): Trapped | null {
  const original = holder?.[key];
  if (typeof original !== "function" || allTraps.has(original)) return null;
  const trap = trapsByOriginal.getOrInsertComputed(original, () => create(original as Trapped));
  allTraps.add(trap);
  replaceInScope(holder!, key, trap);
  return trap;
}

/** Updates the names that modules have imported from `node:crypto` and `node:process`. */
function updateImportedNames(): void {
  (builtIn("node:module")?.["syncBuiltinESMExports"] as Trapped | undefined)?.();
}

function consoleTrapOf(original: Trapped): Trapped {
  return new Proxy(original, {
    apply: (target, self, given) => (traps.isArmed ? keepOutput(given) : Reflect.apply(target, self, given)),
  });
}

/** A proxy keeps the properties of the original, which fake timers, spies and `promisify` need. */
function trapOf({ name, vary }: Source, original: Trapped): Trapped {
  const read = (real: unknown, given: readonly unknown[]) => {
    traps.wasRead = true;
    if (trial === null) return real;
    if (trial.uses.length < EXTREME_DRAWS) trial.uses.push({ source: `${name}()`, place: currentPlace() });
    return vary!(real as never, trial.extreme === "high", ++trial.reads, given);
  };
  const trap: Trapped = new Proxy(original, {
    apply(target, self, given) {
      if (!traps.isArmed) return Reflect.apply(target, self, given);
      if (vary !== null) return read(Reflect.apply(target, self, given), given);
      // Streams and loggers defer their output, which is harmless.
      if (!isCalledByUser()) return Reflect.apply(target, self, given);
      traps.deferred ??= { source: `${name}()`, place: currentPlace() };
      // The callback must not run, because it would change the states of an ended run.
      throw new Error(`a machine cannot call ${name}`);
    },
    construct(target, given, newTarget) {
      const real = Reflect.construct(target, given, newTarget === trap ? target : newTarget);
      return traps.isArmed && vary !== null && given.length === 0 ? read(real, given) : real;
    },
  });
  return trap;
}

/** Runs `work` with other values from all sources. Returns its result, and the first uses of the sources. */
export function withOtherValues<R>(extreme: Extreme, work: () => R): { readonly result: R; readonly uses: Use[] } {
  const outer = trial;
  const uses: Use[] = [];
  trial = { extreme, uses, reads: 0 };
  try {
    return { result: work(), uses };
  } finally {
    trial = outer;
  }
}

/** Runs `work` without output, so that a repeated call does not log twice. */
export function silently<R>(work: () => R): R {
  // Installing the traps during `work` would wrap the functions that are only its own.
  if (!traps.areInstalled) return withTraps(() => silently(work));
  const { stdout, stderr } = globals["process"] ?? {};
  const outputs = [
    ...CONSOLE_METHODS.map((key) => [globals["console"], key]),
    ...[stdout, stderr].flatMap((stream) => (stream === undefined ? [] : [[stream, "write"]])),
  ] as [Holder, string][];
  const originals = outputs.map(([holder, key]) => Object.getOwnPropertyDescriptor(holder, key));
  for (const [holder, key] of outputs) Reflect.set(holder, key, () => true);
  try {
    return work();
  } finally {
    for (const [i, [holder, key]] of outputs.entries()) {
      const original = originals[i];
      if (original === undefined) Reflect.deleteProperty(holder, key);
      else Reflect.defineProperty(holder, key, original);
    }
  }
}
