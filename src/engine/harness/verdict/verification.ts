/** The obligations of exhaustive searches, and the sentences that say how far they go. */

import { countOf, type ObligationCounts, unmetCounts, unmetSubjects } from "../../checkers/obligations.ts";
import { BOUND_NAMES, type Bounds, limitOf, type Search, type WorldSearch } from "../../explorer/types.ts";
import { formatCount, pluralize } from "../../narration/numbers.ts";
import { joinNames } from "../../narration/text.ts";
import { sumBy } from "../../simulator/collections.ts";
import type { Fault } from "../../simulator/faults.ts";
import { beyondScripts } from "../../simulator/script/schema.ts";
import { covers } from "../campaign/search-plan.ts";
import type { CampaignResult, SuiteResult } from "../results/result.ts";

type Verification = NonNullable<SuiteResult["verification"]>;

/** The maximum number of complete searches, and of stopped ones, that reports list after widening. The result file has all. */
const COMPLETE_MAX = 4;
const STOPPED_MAX = 1;

/** Formats bounds as the option `--bounds` takes them. Unlimited duplicates and messages are the default. */
export function describeBounds(bounds: Bounds): string {
  const shown = BOUND_NAMES.filter(
    (name) => (bounds[name] ?? "unlimited") !== "unlimited" || name === "timers" || name === "crashes",
  );
  return shown.map((name) => `${name}=${bounds[name]}`).join(",");
}

/** Whether a result is one of `verify`. */
export function isVerification({ suites }: Pick<CampaignResult, "suites">): boolean {
  return suites.some(({ verification }) => verification !== undefined);
}

/** The sum of the states of all searches. Searches with different bounds share states, which count each time. */
export function statesOf(suites: readonly SuiteResult[]): number {
  return sumBy(
    suites.flatMap(({ verification, smallWorlds = [] }) => [...(verification?.searches ?? []), ...smallWorlds]),
    ({ states }) => states,
  );
}

/** Says where `verify` found a violation, such as "within requests=2,timers=0,crashes=0". Returns null if a run or a walk found it. */
export function describeViolatedBounds(
  { verification, violations, smallWorlds }: SuiteResult,
  run: number | null,
): string | null {
  if (verification === undefined || verification.sampled !== undefined) return null;
  const world = smallWorlds?.find((search) => search.run === run);
  if (world !== undefined) return `in ${describeWorld(world)}`;
  const violated = verification.searches.filter(({ end }) => end === "violated");
  // The first violation belongs to the first violated search. Violations with the same cause are merged, so any later
  // one may belong to any of the other searches.
  const isFirst = violations.every((other) => (other.run ?? 0) >= (run ?? 0));
  const own = isFirst ? violated.slice(0, 1) : violated.slice(1);
  // Each search begins with an ordinary run, to which the bounds do not apply.
  const places = own.map(({ bounds, states }) =>
    states === 0 ? "without any request or fault" : `within ${describeBounds(bounds)}`,
  );
  return [...new Set(places)].join(" or ");
}

/** Counts the obligations of `verify`. */
export function* countVerified(suite: SuiteResult): Iterable<ObligationCounts> {
  const verification = suite.verification!;
  yield unmetCounts("search/complete", stopProblems(verification, suite.smallWorlds ?? []));
  yield unmetCounts("search/complete", livenessProblems(verification));
  yield unmetCounts("search/in-time", describeStoppedWorlds((suite.smallWorlds ?? []).filter(isLeftOut)));
  yield unmetCounts("search/active", idleProblems(verification));
  for (const [reason, all] of Map.groupBy([...unjudgedOf(verification)], ([, why]) => why))
    yield countOf("search/judged", `not verified: ${joinNames(all.map(([id]) => id))}, because ${reason}`);
  yield unmetCounts("search/reached", unreachedProblems(suite));
  for (const { id, required } of suite.properties)
    if (required === true) yield countOf("search/situation", id, suite.reached[id]);
  // A search tries every effect that a script can have, without counting its faults.
  for (const kind of unmetSubjects(suite.obligations, "fault/injected"))
    yield countOf("fault/injected", kind, Number(beyondScripts([kind as Fault["kind"]]).length === 0));
}

/** Returns why `verify` has not verified a property that is not violated. Returns null if it has, and for `run`. */
export function whyUnverified(suite: SuiteResult, { id, kind }: SuiteResult["properties"][number]): string | null {
  const { verification, violations, interrupted } = suite;
  if (verification === undefined || kind === "sometimes") return null;
  if (violations.length > 0) return "not verified, because another property is violated";
  const reason = unjudgedOf(verification).get(id);
  if (reason !== undefined) return `not verified, because ${reason}`;
  if (suite.unknown.length > 0 && verification.worlds !== undefined)
    return "not verified, because a counterexample is not confirmed";
  const [problem] = [
    ...stopProblems(verification, suite.smallWorlds ?? []),
    ...idleProblems(verification),
    ...(kind === "eventually" ? livenessProblems(verification) : []),
  ];
  const isCutOff = interrupted === true || verification.hasErrors === true;
  return problem ?? (isCutOff ? "not verified, because the searches did not finish" : null);
}

/** Names the requested searches that have no result. */
export function describeUnfinished({ unfinished = [] }: Verification): readonly string[] {
  return unfinished.map((bounds) => `not verified for ${describeBounds(bounds)}: the search did not finish`);
}

function isLeftOut({ isOptional, end }: WorldSearch): boolean {
  return isOptional === true && (end === "size" || end === "time");
}

/** Whether `--time` has stopped a search of `verify` in a small world. */
export function hasWorldOutOfTime({ verification, smallWorlds = [] }: SuiteResult): boolean {
  return verification !== undefined && smallWorlds.some(({ end }) => end === "time");
}

/** Widening always ends with stopped searches, so these count only if no search is complete. */
function stopProblems(verification: Verification, worlds: readonly WorldSearch[]): readonly string[] {
  if (verification.worlds !== undefined) {
    const left = verification.worlds - worlds.length;
    return [
      ...describeStoppedWorlds(worlds.filter((world) => !isLeftOut(world))),
      ...(left > 0 ? [`${pluralize(left, "small world")} not explored`] : []),
    ];
  }
  const { searches, isWidening, unfinished = [] } = verification;
  if (searches.length + unfinished.length === 0) return ["no search has finished"];
  // The suite has no violation, so a known finding explains that of the search.
  const atFinding = searches.find(({ end }) => end === "violated");
  if (atFinding !== undefined) return [describeStop(atFinding)];
  const stopped = searches.filter(({ end }) => end !== "complete");
  const unsupported = stopped.find(({ end }) => end === "unsupported");
  if (!isWidening) return [...new Set(stopped.map(describeStop)), ...describeUnfinished(verification)];
  if (unsupported !== undefined) return [describeStop(unsupported)];
  return searches.some(({ end }) => end === "complete") ? [] : largestFirst(stopped).slice(0, 1).map(describeStop);
}

function idleProblems({ searches, isWidening }: Verification): readonly string[] {
  const counted = largestFirst(searches.filter(({ end }) => end === "complete" || !isWidening));
  if (counted.some(({ idle }) => idle === undefined)) return [];
  return counted
    .slice(0, 1)
    .map(({ bounds, idle }) => `not verified, because within ${describeBounds(bounds)} ${idle}`);
}

/**
 * Names the required properties that leave a verification undecided, because no search has reached them. A situation
 * only limits the extent of a pass if a run has reached it, or if the user's bounds cut it off but let another happen.
 */
function unreachedProblems({ verification, properties, reached }: SuiteResult): readonly string[] {
  const { searches, isWidening, sampled } = verification!;
  if (!searches.some(({ end }) => end === "complete")) return [];
  const isReached = (id: string) => (reached[id] ?? 0) > 0;
  const mayLieBeyond =
    properties.some(({ id, kind }) => kind === "sometimes" && isReached(id)) &&
    searches.every(({ cutBy, beyondConstraint }) => cutBy.length > 0 || beyondConstraint !== undefined);
  return properties.flatMap(({ id, kind, required }) => {
    if (required !== true || isReached(id)) return [];
    if (kind !== "sometimes") return `${id} had nothing to check in any complete search`;
    if (isWidening) return sampled?.reached.includes(id) ? [] : `neither a complete search nor a run reached ${id}`;
    return mayLieBeyond ? [] : `${id} was not reached within the bounds`;
  });
}

function livenessProblems({ searches, isWidening }: Verification): readonly string[] {
  const complete = searches.filter(({ end }) => end === "complete");
  const problems = complete.flatMap(({ bounds, safetyOnly }) =>
    safetyOnly ? [`liveness is not verified for ${describeBounds(bounds)}: ${describeEnd(safetyOnly.end)}`] : [],
  );
  if (!isWidening) return problems;
  return problems.length < complete.length ? [] : problems.slice(0, 1);
}

/** Maps each property that some complete search could not judge to the first reason. */
function unjudgedOf({ searches }: Verification): ReadonlyMap<string, string> {
  const reasons = new Map<string, string>();
  for (const { end, unjudged } of searches)
    for (const { property, reason } of end === "complete" ? unjudged : []) reasons.getOrInsert(property, reason);
  return reasons;
}

/** Returns the complete searches that reports list, and the number of further ones that no other search covers. */
export function widestSearches({ searches, isWidening }: Verification) {
  const complete = searches.filter(({ end }) => end === "complete");
  const isCovered = (search: Search, i: number) =>
    complete.some((other, j) => j !== i && coversSearch(other, search) && (j < i || !coversSearch(search, other)));
  const widest = isWidening ? largestFirst(complete.filter((search, i) => !isCovered(search, i))) : complete;
  // Show the widest search with liveness, and the widest with and without a bound on deviations, even if others are larger.
  const notable = [
    widest.find(({ safetyOnly }) => !safetyOnly),
    widest.find(({ bounds }) => bounds.deviations === undefined),
    widest.find(({ bounds }) => bounds.deviations !== undefined),
  ];
  const shown = widest.filter((search, i) => !isWidening || i < COMPLETE_MAX || notable.includes(search));
  return { shown, more: widest.length - shown.length };
}

/** Returns sentences that state what a verification covers. */
export function verificationCaveats(verification: Verification): readonly string[] {
  const { searches, isWidening } = verification;
  const complete = searches.filter(({ end }) => end === "complete");
  // Widening stops many searches. Only those that more time will not complete deserve a line.
  const isStuck = ({ end, reason, bounds }: Search) =>
    end !== "unsupported" &&
    (end === "memory" || reason !== undefined) &&
    !complete.some((other) => covers(other, bounds));
  const stopped = isWidening && complete.length > 0 ? largestFirst(searches.filter(isStuck)) : [];
  const { shown, more } = widestSearches(verification);
  return [
    ...shown.map(describeComplete),
    ...(more > 0 ? [`the result file has ${pluralize(more, "more complete search", "more complete searches")}`] : []),
    ...stopped.slice(0, STOPPED_MAX).map(describeStop),
  ];
}

/** Returns sentences that state what the searches of small worlds cover. */
export function worldCaveats({ suite, smallWorlds = [], verification }: SuiteResult): readonly string[] {
  const complete = smallWorlds.filter(({ end }) => end === "complete");
  const late = verification === undefined ? describeStoppedWorlds(smallWorlds.filter(({ end }) => end === "time")) : [];
  if (complete.length === 0) return late;
  // A world with the name of its suite is the whole system.
  if (complete.every(({ world }) => world === suite)) {
    const explored = complete.map(({ states, bounds }) => `${describeWorldBounds(bounds)} (${formatCount(states)})`);
    const leftOut = [...Map.groupBy(smallWorlds.filter(isLeftOut), ({ end }) => end)].flatMap(([end, worlds]) => {
      const names = joinNames(worlds.map(({ bounds }) => describeWorldBounds(bounds)));
      if (end === "size") return `Too many states within ${names}; to explore them, set the option bounds`;
      return verification === undefined ? [] : `Too little time for ${names}; to explore them, raise --time`;
    });
    return [`Explored all states within ${joinNames(explored)}`, ...leftOut, ...late];
  }
  const { subject, of } = complete[0]!;
  const states = sumBy(complete, (search) => search.states);
  const findings = new Set(smallWorlds.flatMap(({ known }) => Object.keys(known))).size;
  const apart = findings === 0 ? "" : `, apart from ${pluralize(findings, "known finding")},`;
  const scope = `${pluralize(states, "state")} of ${complete.length} of its ${pluralize(of, "small world")}`;
  return [`${subject} holds${apart} in all ${scope}; ${describeWidestBounds(complete)}`, ...late];
}

/** If a campaign cannot finish a required small world for another reason than its time limit, a bug may be the cause. */
export function* countWorlds({ smallWorlds = [] }: SuiteResult): Iterable<ObligationCounts> {
  for (const world of smallWorlds) {
    const isExcused = world.end === "time" || isLeftOut(world);
    yield unmetCounts(isExcused ? "search/in-time" : "search/complete", describeStoppedWorlds([world]));
  }
}

/** Names the highest value of each bound that all searches have, and counts the searches with a further one. */
function describeWidestBounds(searches: readonly WorldSearch[]): string {
  const all = [...new Set(searches.flatMap(({ bounds }) => Object.keys(bounds)))];
  const having = (name: string) =>
    searches.filter(({ bounds }) => typeof bounds[name] === "number" || bounds[name] === "unlimited");
  const common = all.filter((name) => having(name).length === searches.length);
  const widest = common.map((name) => {
    const values = searches.map(({ bounds }) => bounds[name] as Bounds["timers"]);
    return `${name}=${values.sort((a, b) => limitOf(a) - limitOf(b)).at(-1)}`;
  });
  const further = all
    .filter((name) => !common.includes(name))
    .map((name) => `, and ${searches.filter(({ bounds }) => name in bounds).length} with a choice of ${name}`);
  return `each has its own bounds, at most ${widest.join(", ")}${further.join("")}`;
}

/** A search that ends as `violated` is left out, because the report shows its counterexample. */
function describeStoppedWorlds(searches: readonly WorldSearch[]): readonly string[] {
  return searches.flatMap((search) => {
    if (search.end === "complete" || search.end === "violated") return [];
    const why = search.end === "size" ? "the search was stopped as too large" : describeEnd(search.end);
    return `not verified for ${describeWorld(search)}: ${why} after ${pluralize(search.states, "state")}`;
  });
}

export function describeWorld({ world, bounds }: Pick<WorldSearch, "world" | "bounds">): string {
  return `the small world ${world} (${describeWorldBounds(bounds)})`;
}

function describeWorldBounds(bounds: WorldSearch["bounds"]): string {
  return Object.entries(bounds)
    .map((entry) => entry.join("="))
    .join();
}

function largestFirst(searches: readonly Search[]): readonly Search[] {
  return searches.toSorted((a, b) => b.states - a.states);
}

function coversSearch(one: Search, other: Search): boolean {
  return (
    (!one.safetyOnly || !!other.safetyOnly) &&
    covers(one, other.bounds) &&
    BOUND_NAMES.every((name) => other.cutBy.includes(name) || !one.cutBy.includes(name))
  );
}

function describeComplete({ bounds, states, cutBy, unjudged, safetyOnly, beyondConstraint, idle }: Search): string {
  const limits = [...cutBy, ...(beyondConstraint ? ["the constraint"] : [])];
  const cut = limits.length === 0 ? "no bound cut the search" : `cut by ${limits.join(", ")}`;
  const done = safetyOnly ? "safety verified, but not liveness," : "verified";
  return `${unjudged.length > 0 || idle !== undefined ? "explored" : done} for ${describeBounds(bounds)}: ${pluralize(states, "state")}; ${cut}`;
}

function describeStop({ bounds, end, reason, states }: Search): string {
  if (end === "unsupported") return `cannot be verified: ${reason}`;
  return `not verified for ${describeBounds(bounds)}: ${describeEnd(end)} after ${pluralize(states, "state")}${reason === undefined ? "" : `; ${reason}`}`;
}

function describeEnd(end: Search["end"]): string {
  const reasons = {
    time: "the time was up",
    violated: "the search ended at a known finding",
    size: "the search was postponed for smaller ones",
    memory: "the memory limit was reached",
  };
  return end in reasons ? reasons[end as keyof typeof reasons] : "the states do not end";
}
