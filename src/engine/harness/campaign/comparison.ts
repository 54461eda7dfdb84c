/** Decides whether a violation is new, by running its scenario with a change and at the change's base revision. */
import { pluralize } from "../../narration/numbers.ts";
import { truncate } from "../../narration/text.ts";
import { type DecisiveFunction, describeFunction } from "../edits/recorded-bugs.ts";
import { causeKeyOf, isSameViolation } from "../run/cause.ts";
import type { Violation } from "../run/run.ts";
import { variationsMax, varyScenario } from "../shrinking/variations.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import type { FoundViolation } from "./campaign.ts";

interface Identity extends Pick<Violation, "property" | "explanation"> {
  readonly code?: string | undefined;
  /** The function of the decisive step. Null if there is no such step, and absent if it is not known. */
  readonly function?: DecisiveFunction | null | undefined;
}

/** The end of a run, as far as a comparison needs it. `known`: known findings explain the violation. */
export type Outcome = (
  | { readonly kind: "holds" }
  | ({ readonly kind: "violated" | "known"; readonly hash: string } & Identity)
  | { readonly kind: "undecided" | "unfit"; readonly reason: string }
) & {
  /** The length of the run. An earlier version does not give it. */
  readonly events?: number;
};

/** The answer to whether a violation is older than the change, with a sentence that gives the reason. */
export interface Comparison {
  /** `undecided`: the evidence does not suffice. `uncompared`: the base cannot give any, so nothing excuses the violation. */
  readonly kind: "preexisting" | "new" | "undecided" | "uncompared";
  readonly reason: string;
}

export type ComparedRun = Omit<FoundViolation, "run">;

/** The two versions of the code. */
export interface Versions {
  /** The suite with the change. */
  readonly suite: AnySuite;
  runAtBase(scenario: Scenario): Promise<Outcome>;
  runWithChange(scenario: Scenario): Promise<Outcome>;
  /** Returns the function of the decisive step of the compared violation. */
  decisiveFunction(): Promise<Identity["function"]>;
  /** Called before each variation, with the number of finished ones. Returns false when the time is up. */
  goesOn(variations: number): boolean;
  /** Whether the budget that all comparisons of the campaign share allows another variation. */
  hasBudget(): boolean;
}

/** For each kind of violation, the sums of the comparisons that a campaign has made so far. */
export type History = Map<string, Counts & { comparisons: number }>;

/** The outcomes of one scenario in both versions. */
interface Pair {
  readonly atBase: Outcome;
  readonly withChange: Outcome;
  /** The number of scenarios that ended like this one. */
  count: number;
}

/** The number of scenarios that fail in the same way as the violation: in both versions, or in only one. */
interface Counts {
  both: number;
  changeOnly: number;
  baseOnly: number;
  /** The failures of the base that the change does not repeat event for event. They show that it has shifted the timing. */
  shifted: number;
}

/** The fewest variations after which a violation can be pre-existing, unless its run is identical at the base. */
const VARIATIONS_MIN = 4;
/** The variations that the first violation of each kind gets even if other violations have used up the budget. */
const FIRST_VARIATIONS = 12;
/** One version clearly fails more often if it has this many failures of its own, beyond three times those of the other. */
const CLEAR_LEAD = 10;
/** The number of shifted failures that show that a change has only moved a bug to other runs. */
const MOVED_FAILURES_MIN = 5;
const ADVICE = "If the bug is old, record it at the base: add --known REASON to a replay command there";
const QUOTE_LENGTH_MAX = 300;

export function newBecause(reason: string): Comparison {
  return { kind: "new", reason };
}

/**
 * Compares a violation with the base revision.
 *
 * It is pre-existing if its scenario fails at the base in the same way and in the same function. Otherwise the change
 * may only have shifted the timing of an old bug, so both versions run the same variations. A change of timing moves
 * failures from some variations to others, in both directions, and a partial fix removes some. A new bug only adds them.
 *
 * @param isVaried whether to try variations. If not, only the scenario itself counts
 */
export async function compareWithBase(
  found: ComparedRun,
  versions: Versions,
  history: History = new Map(),
  isVaried = true,
): Promise<Comparison> {
  const { scenario, hash } = found;
  const exact = await versions.runAtBase(scenario);
  if (exact.kind === "unfit")
    return { kind: "uncompared", reason: `The scenario does not fit the base: ${quote(exact.reason)}.` };
  const own = { kind: "violated", hash, ...found.violation } as const;
  if (isIdentical({ atBase: exact, withChange: own }))
    return { kind: "preexisting", reason: "The base has the identical run." };
  const violation = { ...own, function: await versions.decisiveFunction() };
  const key = `${causeKeyOf(found.violation)} ${violation.function?.name}`;
  const earlier = history.get(key) ?? { both: 0, changeOnly: 0, baseOnly: 0, shifted: 0, comparisons: 0 };
  const pairs: Pair[] = [{ atBase: exact, withChange: violation, count: 1 }];
  const remember = (some: readonly Pair[], comparisons: number) => {
    const sums = addCounts(earlier, countFailures(some, counterpartOf(violation, pairs), violation));
    history.set(key, { ...sums, comparisons: earlier.comparisons + comparisons });
  };
  if (shows(exact, violation)) {
    remember(pairs, 0);
    return { kind: "preexisting", reason: "The scenario also fails at the base." };
  }
  if (!isVaried)
    return {
      kind: shows(exact, withoutFunction(violation)) ? "undecided" : "new",
      reason: `${describeOther(exact, violation)}.`,
    };
  const { kind, made, note = "", isMoved } = await compareVariations(found, violation, pairs, versions, earlier);
  // After a shown move, the variations stop at the base's first failure, so their counts favour the change.
  remember(hasMoved(earlier) ? pairs.slice(0, 1) : pairs, 1);
  const counts = countFailures(pairs.slice(1), counterpartOf(violation, pairs), violation);
  const opening = describeOther(exact, violation);
  if (kind === "uncompared") return { kind, reason: `${opening}. Its variations are undecided there too.` };
  if (isMoved)
    return {
      kind,
      reason: `${opening}, but a variation fails there too, and other runs show no rise of this failure.`,
    };
  const { both, baseOnly, changeOnly } = counts;
  const figures = `In ${pluralize(made, "variation")} of its timing, this failure occurs ${pluralize(both + baseOnly, "time")} at the base and ${pluralize(both + changeOnly, "time")} with the change.`;
  const isDoubtful = kind === "new" && mayBeRenamed(violation, pairs);
  const doubt = isDoubtful ? " The base fails as often in another function, so the bug may only have moved." : "";
  return {
    kind: isDoubtful ? "undecided" : kind,
    reason: `${opening}. ${figures}${note}${doubt}`,
  };
}

/** Runs variations until the counts are clear, and adds their outcomes to `pairs`, which has that of the scenario. */
async function compareVariations(
  { scenario, events }: ComparedRun,
  violation: Identity,
  pairs: Pair[],
  versions: Versions,
  earlier: Counts & { readonly comparisons: number },
): Promise<{
  readonly kind: Comparison["kind"];
  readonly made: number;
  readonly note?: string;
  readonly isMoved?: true;
}> {
  const isScript = scenario.schedule.kind === "script";
  // Each comparison of a frequent old bug is another chance for a false alarm, so later ones need a longer lead.
  const lead = CLEAR_LEAD + 2 * Math.log2(1 + earlier.comparisons);
  const count = () => countFailures(pairs, counterpartOf(violation, pairs), violation);
  const isSeenAtBase = () => count().both + count().baseOnly + earlier.both + earlier.baseOnly > 0;
  let made = 0;
  for (let number = 0; number < variationsMax(events); number++) {
    const isAffordable = (earlier.comparisons === 0 && number < FIRST_VARIATIONS) || versions.hasBudget();
    if (!isAffordable || !versions.goesOn(made)) {
      if (!isSeenAtBase() && count().changeOnly > VARIATIONS_MIN) return { kind: "new", made };
      return { kind: "undecided", made, note: ` The comparison has used up its time. Give more --runs. ${ADVICE}` };
    }
    const varied = varyScenario(versions.suite, scenario, number);
    const atBase = await versions.runAtBase(varied);
    // The base may have stricter limits. A variation that it refuses or leaves undecided says nothing.
    if (atBase.kind === "unfit") continue;
    if (atBase.kind === "undecided") {
      if (number >= VARIATIONS_MIN && made === 0) return { kind: "uncompared", made };
      continue;
    }
    made++;
    // A known finding ends a run before it can show anything else.
    if (atBase.kind === "known") continue;
    if (hasMoved(earlier) && shows(atBase, violation)) return { kind: "preexisting", made, isMoved: true };
    if (hasMoved(earlier) && number < VARIATIONS_MIN) continue;
    const pair = { atBase, withChange: await versions.runWithChange(varied), count: 1 };
    const same = pairs.slice(1).find((other) => endAlike(other, pair));
    if (same === undefined) pairs.push(pair);
    else same.count++;
    const counts = count();
    const isOld = isScript ? isCommonAtBase(counts) : hasNotRisen(counts) || hasMoved(counts);
    if (made >= VARIATIONS_MIN && isOld) return { kind: "preexisting", made };
    // The scenario and all its first variations fail with the change, and hold at the base. An old bug that is equally
    // frequent in both versions does that in at most 1 of 256 cases.
    const isUnanimous = counts.changeOnly > made && pairs.every(({ atBase }) => atBase.kind === "holds");
    if (!isScript && made === VARIATIONS_MIN && isUnanimous && earlier.shifted === 0) return { kind: "new", made };
    if (counts.changeOnly >= lead + 3 * (counts.baseOnly + (isScript ? counts.both : 0))) return { kind: "new", made };
  }
  const { both, baseOnly } = count();
  // The base may not show a rare bug in any variation. But if it shows this one, only a clear rise is the change's fault.
  return both + baseOnly === 0 ? { kind: "new", made } : { kind: "undecided", made, note: ` ${ADVICE}` };
}

/** The files of the two functions do not count, because they may have moved. */
function shows(outcome: Outcome, violation: Identity): boolean {
  if (outcome.kind !== "violated" || !isSameViolation(outcome, violation)) return false;
  const [one, other] = [outcome.function, violation.function];
  return one === undefined || other === undefined || one?.name === other?.name;
}

function withoutFunction(violation: Identity): Identity {
  return { ...violation, function: undefined };
}

/** Whether the base has the violation in another function, in which the change no longer has it. */
function mayBeRenamed(violation: Identity, pairs: readonly Pair[]): boolean {
  const anywhere = withoutFunction(violation);
  const isElsewhere = (outcome: Outcome) => shows(outcome, anywhere) && !shows(outcome, violation);
  const counts = countFailures(pairs, anywhere, anywhere);
  return (
    pairs.some(({ atBase }) => isElsewhere(atBase)) &&
    !pairs.some(({ withChange }) => isElsewhere(withChange)) &&
    counts.changeOnly <= counts.both + 3 * counts.baseOnly
  );
}

function endAlike(one: Pair, other: Pair): boolean {
  const isAlike = (a: Outcome, b: Outcome) =>
    a.kind === "violated" && b.kind === "violated"
      ? a.code === b.code && shows(b, { ...a, code: undefined })
      : a.kind === b.kind;
  return (
    isIdentical(one) === isIdentical(other) &&
    isAlike(one.atBase, other.atBase) &&
    isAlike(one.withChange, other.withChange)
  );
}

/** Whether both versions violate the same property at the end of the same events, in whatever words. */
function isIdentical({ atBase, withChange }: Omit<Pair, "count">): boolean {
  if (atBase.kind !== "violated" || withChange.kind !== "violated") return false;
  const hasOtherCode = atBase.code !== undefined && withChange.code !== undefined && atBase.code !== withChange.code;
  return atBase.hash === withChange.hash && atBase.property === withChange.property && !hasOtherCode;
}

/**
 * Returns a violation as the base reports it. An identical run shows how the change has reworded it. But if one version
 * uses both wordings, they stand for two different violations.
 */
function counterpartOf(violation: Identity, pairs: readonly Pair[]): Identity {
  const earlier = pairs.find((pair) => isIdentical(pair) && shows(pair.withChange, violation))?.atBase;
  if (earlier?.kind !== "violated") return violation;
  const usesBoth = pairs.some(({ atBase, withChange }) => shows(atBase, violation) || shows(withChange, earlier));
  return usesBoth ? violation : earlier;
}

function addCounts(one: Counts, other: Counts): Counts {
  return {
    both: one.both + other.both,
    changeOnly: one.changeOnly + other.changeOnly,
    baseOnly: one.baseOnly + other.baseOnly,
    shifted: one.shifted + other.shifted,
  };
}

function countFailures(pairs: readonly Pair[], ofBase: Identity, ofChange: Identity): Counts {
  const counts = { both: 0, changeOnly: 0, baseOnly: 0, shifted: 0 };
  for (const pair of pairs) {
    const { atBase, withChange, count } = pair;
    if (shows(atBase, ofBase)) {
      counts[shows(withChange, ofChange) ? "both" : "baseOnly"] += count;
      if (!isIdentical(pair)) counts.shifted += count;
    } else if (shows(withChange, ofChange)) counts.changeOnly += count;
  }
  return counts;
}

/**
 * Whether the change has few more failures of its own than the base, which has not failed by one chance. The compared
 * run itself needs no counterpart if the variations show a shift of the timing, which explains that run.
 */
function hasNotRisen({ both, changeOnly, baseOnly, shifted }: Counts): boolean {
  const unexplained = changeOnly - Number(shifted >= 2);
  return unexplained <= 2 * baseOnly && (both + baseOnly >= 2 || changeOnly === 0);
}

/** Whether several runs have shown that the change moves a bug to other runs, without making it more frequent. */
function hasMoved({ both, changeOnly, baseOnly, shifted }: Counts): boolean {
  return shifted >= MOVED_FAILURES_MIN && both + changeOnly <= 1.5 * (both + baseOnly);
}

/**
 * The variations of a script stay close to a run that was selected for failing with the change, so they favour the
 * change. The base need only fail a quarter as often.
 */
function isCommonAtBase({ both, changeOnly, baseOnly }: Counts): boolean {
  return both + baseOnly >= 2 && 4 * (both + baseOnly) >= both + changeOnly;
}

function describeOther(outcome: Outcome, violation: Identity): string {
  const { property } = violation;
  switch (outcome.kind) {
    case "holds":
      return "The scenario holds at the base";
    case "known":
      return "At the base, a known finding explains the scenario's violation";
    case "violated":
      if (outcome.function && violation.function && isSameViolation(outcome, violation))
        return `The decisive step is in ${describeFunction(violation.function)}, but at the base in ${describeFunction(outcome.function)}`;
      return outcome.property === property
        ? `At the base, the scenario violates the property in another way: ${quote(outcome.explanation)}`
        : `At the base, the scenario violates another property, ${outcome.property}`;
    case "undecided":
    case "unfit":
      return `At the base, the scenario is undecided: ${quote(outcome.reason)}`;
  }
}

/** Shortens a message to a part of one sentence. */
export function quote(message: string): string {
  return truncate(message.split("\n")[0]!.replace(/\.$/, ""), QUOTE_LENGTH_MAX);
}
