/**
 * The coverage counters of instrumented code in this thread. They are stored outside the JavaScript realms (separate
 * global environments) in which simulated programs run, so that counts accumulate across restarts of a program.
 */

/** The global function that gives an instrumented file its counters. */
export const COUNTERS_GLOBAL = "$seatrialCounters";

/** The function of an instrumented file that returns its counters. */
export const COUNTERS_GETTER = "$seatrialHits";

/** The coverage hit counts of one instrumented file. */
export interface FileHits {
  /** The file's coverage data as JSON, in which each hit count is replaced by its index in `counts`. */
  readonly layout: string;
  readonly counts: Float64Array;
}

/** Returns the instrumented source of a file, or null if the file is not measured. */
export type Instrumenter = (file: string) => string | null;

/** V8 increments integers faster than floating-point numbers. */
const counters = new Map<string, Uint32Array>();
let instrumenter: Instrumenter | null = null;
let onRealm: (() => void) | undefined;

/**
 * A function that returns the coverage hit counts of code that keeps counters of its own, and resets them. `pathOf`
 * names a file for reports.
 */
export type HitSource = (pathOf: (file: string) => string) => readonly FileHits[];

const sources = new Set<HitSource>();

/**
 * Registers an extra source of coverage hit counts, for a sandbox whose code cannot use this module's counters.
 * {@link takeHits} then includes its counts.
 */
export function addHitSource(source: HitSource): void {
  sources.add(source);
}

/** Whether this thread measures coverage. */
export function isCounting(): boolean {
  return instrumenter !== null;
}

function countersOf(layout: string, size: number): Uint32Array {
  return counters.getOrInsertComputed(layout, () => new Uint32Array(size));
}

/**
 * Turns on coverage in this thread. From now on, instrumented code can run, and programs are compiled from instrumented
 * sources.
 */
export function startCounting(instrument: Instrumenter): void {
  countInPrograms(instrument);
  shareCounters(globalThis);
}

/**
 * Turns on coverage only for the programs that this thread compiles from now on.
 *
 * @param observeRealm is called for each new realm
 */
export function countInPrograms(instrument: Instrumenter, observeRealm?: () => void): void {
  onRealm = observeRealm;
  instrumenter = instrument;
}

/**
 * Lets instrumented code run in the realm whose global object is `global`. Does nothing unless coverage is on in this
 * thread.
 */
export function shareCounters(global: object): void {
  if (instrumenter !== null) Object.defineProperty(global, COUNTERS_GLOBAL, { value: countersOf });
  onRealm?.();
}

/**
 * Returns the instrumented source of a file. Returns null if the file is not measured, or if coverage is off in this
 * thread.
 */
export function instrumentedSource(file: string): string | null {
  return instrumenter?.(file) ?? null;
}

/** Returns the hit counts of the files whose code has run since the last call, and resets their counters to zero. */
export function takeHits(pathOf = (file: string) => file): readonly FileHits[] {
  const hits: FileHits[] = [];
  for (const [layout, counts] of counters) {
    if (!counts.some((count) => count > 0)) continue;
    hits.push({ layout, counts: new Float64Array(counts) });
    counts.fill(0);
  }
  return [...hits, ...[...sources].flatMap((source) => source(pathOf))];
}
