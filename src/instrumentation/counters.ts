/** The counters of instrumented code in this thread. They live outside realms, so that restarts of a program add up. */

/** The global function that gives an instrumented file its counters. */
export const COUNTERS_GLOBAL = "$seatrialCounters";

/** The hits of one instrumented file. */
export interface FileHits {
  /** Its coverage as JSON, with the index of a counter in the place of each number of hits. */
  readonly layout: string;
  readonly counts: Float64Array;
}

/** Returns the instrumented source of a file, or null if the file is not measured. */
export type Instrumenter = (file: string) => string | null;

const counters = new Map<string, Float64Array>();
let instrumenter: Instrumenter | null = null;

/** Returns the hits of code that keeps counters of its own, and resets them. `pathOf` names a file for reports. */
export type HitSource = (pathOf: (file: string) => string) => readonly FileHits[];

const sources = new Set<HitSource>();

/** Adds the hits of a sandbox whose code cannot use these counters to those that {@link takeHits} returns. */
export function addHitSource(source: HitSource): void {
  sources.add(source);
}

/** Whether this thread measures coverage. */
export function isCounting(): boolean {
  return instrumenter !== null;
}

function countersOf(layout: string, size: number): Float64Array {
  let counts = counters.get(layout);
  if (counts === undefined) {
    counts = new Float64Array(size);
    counters.set(layout, counts);
  }
  return counts;
}

/** From now on, instrumented code can run in this thread, and programs are compiled from instrumented sources. */
export function startCounting(instrument: Instrumenter): void {
  instrumenter = instrument;
  shareCounters(globalThis);
}

/** Lets instrumented code run in the realm of a global object. Does nothing unless this thread counts. */
export function shareCounters(global: object): void {
  if (instrumenter !== null) Object.defineProperty(global, COUNTERS_GLOBAL, { value: countersOf });
}

/** The instrumented source of a file; null if it is not measured, or this thread does not count. */
export function instrumentedSource(file: string): string | null {
  return instrumenter?.(file) ?? null;
}

/** The files that were hit since the last call. Sets their counters to zero. */
export function takeHits(pathOf = (file: string) => file): readonly FileHits[] {
  const hits: FileHits[] = [];
  for (const [layout, counts] of counters) {
    if (!counts.some((count) => count > 0)) continue;
    hits.push({ layout, counts: counts.slice() });
    counts.fill(0);
  }
  return [...hits, ...[...sources].flatMap((source) => source(pathOf))];
}
