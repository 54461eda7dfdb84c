/** The field `extent` of a result, and the shares from which it is made. */
import { limitsOf, type UnmetObligation } from "../../checkers/decide.ts";
import { formatCount, pluralize } from "../../narration/numbers.ts";
import { joinNames } from "../../narration/text.ts";
import { sumBy } from "../../simulator/collections.ts";
import { boundOf } from "../campaign/fault-plan.ts";
import { addSearchRows, isDirected, lacksMainSearch } from "../campaign/search-rows.ts";
import type { CampaignResult, SuiteResult } from "../results/result.ts";
import { decideSuite } from "./decisions.ts";
import { isVerification } from "./verification.ts";

/**
 * Says how far a pass goes, as in `for 3 of 14 fault points, without the corpus`. Returns an empty text for a whole
 * campaign of at least the default size.
 */
export function extentOf({ suites, shard, component }: Pick<CampaignResult, "suites" | "shard" | "component">): string {
  if (shard.of > 1) return `for shard ${shard.index + 1} of ${shard.of}`;
  const unmet = suites.flatMap((suite) => decideSuite(suite, { shard }).unmet);
  if (suites.length === 0 || !suites.every(({ searches }) => lacksMainSearch(searches)))
    return [...sizeOf(suites), ...describeSharedTime(suites), ...limitsOf(unmet)].join(", ");
  const others = unmet.filter((one) => !isImpliedBySearch(one, component));
  return [...sizeOf(suites), `with only ${describeAttempts(suites, component)}`, ...limitsOf(others)].join(", ");
}

/** A campaign that is limited to a side search names that search, instead of everything that it has left out. */
export function isImpliedBySearch({ id, subject }: UnmetObligation, component: string | undefined): boolean {
  return id === "search/attempted" || [THE_CORPUS, ...otherComponents(component)].includes(subject);
}

/** The names under which a result lists the parts that `--search`, `--component` and the profile `start` leave out. */
export const THE_CORPUS = "the corpus";
export const NAMED_SCENARIOS = "named scenarios";

export function otherComponents(component: string | undefined): readonly string[] {
  return component === undefined ? [] : [`components other than ${component}`];
}

function describeAttempts(suites: readonly SuiteResult[], component: string | undefined): string {
  const rows = addSearchRows(suites.flatMap(({ searches = [] }) => searches)).filter(({ attempts }) => attempts > 0);
  const made = joinNames(rows.map(({ attempts, noun }) => pluralize(attempts, noun)));
  return component === undefined ? made : `${made} of ${component}`;
}

/** If time limits a campaign, the attempts that are directed at a change take the place of others. */
export function describeSharedTime(suites: readonly SuiteResult[]): readonly string[] {
  const isShared = ({ plannedRuns, searches = [] }: SuiteResult) =>
    plannedRuns === null && searches.some(({ name, attempts }) => isDirected(name) && attempts > 0);
  return suites.some(isShared) ? ["with a part of the time spent on the change"] : [];
}

function sizeOf(suites: readonly SuiteResult[]): readonly string[] {
  const files = sumBy(suites, ({ corpus }) => corpus);
  if (suites.every(({ runs }) => runs === 0)) return [`for ${pluralize(files, "corpus file")}`];
  if (isVerification({ suites })) return ["within the bounds of its searches"];
  const ofPlan = sharesOfPlan(suites);
  const share = shareOfRuns(suites.filter(({ faultPoints }) => ofPlan.length === 0 || !faultPoints));
  const shares = [...ofPlan, ...(share === null ? [] : describeShare(share.made, share.whole, `${share.basis} run`))];
  return shares.length > 0 ? [`for ${joinNames(shares)}`] : [];
}

/** Says how many of the operators' fault points and workloads were tried, unless all were. */
export function sharesOfPlan(suites: readonly SuiteResult[]): readonly string[] {
  const tried = (table: "faultPoints" | "workloads", noun: string, bound = "") => {
    const counts = suites.flatMap((suite) => Object.values(suite[table] ?? {}));
    return describeShare(counts.filter((count) => count > 0).length, counts.length, noun, bound);
  };
  const bound = suites.map(({ workloads = {} }) => boundOf(workloads)).find(Boolean);
  return [...tried("faultPoints", "fault point", bound), ...tried("workloads", "workload")];
}

function describeShare(part: number, whole: number, noun: string, bound = ""): readonly string[] {
  return part < whole ? [`${formatCount(part)} of ${bound}${pluralize(whole, noun)}`] : [];
}

/** Compares the generated runs with the planned ones, or else with the default. Returns null if they fall short of neither. */
export function shareOfRuns(suites: readonly SuiteResult[]) {
  const made = sumBy(suites, ({ runs }) => runs);
  for (const basis of ["planned", "default"] as const) {
    const whole = sumBy(suites, (suite) => Math.max(suite.runs, suite[`${basis}Runs`] ?? 0));
    if (made < whole) return { made, whole, basis };
  }
  return null;
}
