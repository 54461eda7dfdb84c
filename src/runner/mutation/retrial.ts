/** `mutate --baseline`: checks that each property still kills a few of the mutants that it killed in an earlier report. */
import type { PropertyRetrial, TestedMutant } from "../../engine/harness/results/mutation.ts";
import { groupBy } from "../../engine/simulator/collections.ts";
import { findCounterparts } from "./counterparts.ts";
import type { EarlierKill, EarlierReport } from "./earlier-report.ts";
import type { PlannedMutant } from "./mutants.ts";

/** The default number of runs. */
export const RETRIAL_RUNS = 200;
/** The most mutants that a property has to kill again. */
const MUTANTS_MAX = 8;
/**
 * A mutant should get this many times the runs that it took to kill it. A harmless change gives other runs, in which a
 * lucky kill would not be repeated.
 */
const RUNS_MARGIN = 20;
/** The runs for each substitute. They are few, because most substitutes do not concern the property. */
const SUBSTITUTE_RUNS = 20;

export interface RetrialPlan {
  readonly property: string;
  /** Today's counterparts of mutants that the property has killed. */
  readonly mutants: readonly PlannedMutant[];
  /** The mutants of new and rewritten code. The property must kill one of them if no counterpart is left to try. */
  readonly substitutes: readonly PlannedMutant[];
  /** The other properties of the earlier report, which would hide this one's weakness if their kills counted. */
  readonly rivals: readonly string[];
}

export interface TrialLimits {
  /** Whether a violation of this property kills the mutant. By default, any does. */
  readonly mayKill?: (property: string) => boolean;
  readonly runsMax?: number;
}

/** Tests a mutant. Returns null after an interrupt. */
export type MutantTester = (mutant: PlannedMutant, limits?: TrialLimits) => Promise<TestedMutant | null>;

/** @param runs the number of runs that each mutant gets */
export function planRetrials(
  earlier: EarlierReport,
  present: readonly PlannedMutant[],
  runs: number,
): readonly RetrialPlan[] {
  const counterparts = findCounterparts(earlier.mutants, present);
  const known = new Set(counterparts.values());
  const unknown = present.filter((mutant) => !known.has(mutant));
  return [...groupBy(earlier.kills, ({ property }) => property)].map(([property, kills]) => {
    const found = kills.filter(({ mutant }) => counterparts.has(mutant));
    const nearnessOf = ({ file, mutator }: PlannedMutant): number =>
      Number(kills.some(({ mutant }) => mutant.file.path === file.path)) +
      Number(kills.some(({ mutant }) => mutant.mutator === mutator));
    return {
      property,
      mutants: chooseKills(found, runs).map(({ mutant }) => counterparts.get(mutant)!),
      substitutes: unknown.toSorted((a, b) => nearnessOf(b) - nearnessOf(a)),
      rivals: earlier.properties.filter((id) => id !== property),
    };
  });
}

/**
 * Chooses the kills to repeat. Those that took longest come first, because a weaker test loses them first. Each function
 * gets one before any gets a second.
 */
function chooseKills(kills: readonly EarlierKill[], runs: number): readonly EarlierKill[] {
  const hardestFirst = kills.toSorted((a, b) => b.runs - a.runs);
  const reliable = hardestFirst.filter((kill) => kill.runs === 1 || kill.runs * RUNS_MARGIN <= runs);
  if (reliable.length === 0) return hardestFirst.slice(-1);
  const byFunction = groupBy(reliable, ({ mutant }) => mutant.within.function);
  const turnOf = (kill: EarlierKill): number => byFunction.get(kill.mutant.within.function)!.indexOf(kill);
  return reliable.toSorted((a, b) => turnOf(a) - turnOf(b)).slice(0, MUTANTS_MAX);
}

/** Tries the mutants of one property, up to the first that it no longer kills. Returns null after an interrupt. */
export async function retryProperty(
  { property, mutants, substitutes, rivals }: RetrialPlan,
  test: MutantTester,
): Promise<PropertyRetrial | null> {
  const tried: TestedMutant[] = [];
  for (const mutant of mutants) {
    // A new property may kill it too, because the earlier one may have been renamed or divided.
    const tested = await test(mutant, { mayKill: (id) => !rivals.includes(id) });
    if (tested === null) return null;
    tried.push(tested);
    if (!["killed", "crashed", "timedOut"].includes(tested.outcome.kind)) return { property, kind: "weaker", tried };
  }
  if (tried.some(({ outcome }) => outcome.kind === "killed")) return { property, kind: "confirmed", tried };
  for (const mutant of substitutes) {
    const tested = await test(mutant, { mayKill: (id) => id === property, runsMax: SUBSTITUTE_RUNS });
    if (tested === null) return null;
    if (tested.outcome.kind === "killed") return { property, kind: "substituted", tried: [...tried, tested] };
  }
  return { property, kind: "unconfirmed", tried };
}
