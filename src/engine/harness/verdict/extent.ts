import { limitsOf } from "../../checkers/decide.ts";
import { formatCount, pluralize } from "../../narration/numbers.ts";
import { joinNames } from "../../narration/text.ts";
import { sumBy } from "../../simulator/collections.ts";
import { boundOf } from "../campaign/fault-plan.ts";
import { addSearchRows, isDirected, lacksMainSearch } from "../campaign/search-rows.ts";
import type { CampaignResult, SuiteResult } from "../results/result.ts";
import { decideSuite } from "./decisions.ts";
import { preexistingSuffix } from "./preexisting.ts";
import { isVerification } from "./verification.ts";

/**
 * Says how far a pass goes, as in `for 3 of 14 fault points, without the corpus`. Returns an empty text for a whole
 * campaign of at least the default size.
 */
export function extentOf({ suites, shard, component }: Pick<CampaignResult, "suites" | "shard" | "component">): string {
  if (shard.of > 1) return `for part ${shard.index + 1} of ${shard.of}`;
  const unmet = suites.flatMap((suite) => decideSuite(suite, { shard }).unmet);
  if (suites.length === 0 || !suites.every(({ searches }) => lacksMainSearch(searches)))
    return [...sizeOf(suites), ...describeSharedTime(suites), ...limitsOf(unmet)].join(", ");
  // A campaign that is limited to a side search names that search, instead of everything that it has left out.
  const implied = [THE_CORPUS, ...otherComponents(component)];
  const others = unmet.filter(({ id, subject }) => id !== "search/attempted" && !implied.includes(subject));
  return [...sizeOf(suites), `with only ${describeAttempts(suites, component)}`, ...limitsOf(others)].join(", ");
}

/** The names under which a result lists the parts that `--search` and `--component` leave out. */
export const THE_CORPUS = "the corpus";

export function otherComponents(component: string | undefined): readonly string[] {
  return component === undefined ? [] : [`components other than ${component}`];
}

function describeAttempts(suites: readonly SuiteResult[], component: string | undefined): string {
  const rows = addSearchRows(
    [],
    suites.flatMap(({ searches = [] }) => searches),
  ).filter(({ attempts }) => attempts > 0);
  const made = joinNames(rows.map(({ attempts, noun }) => pluralize(attempts, noun)));
  return component === undefined ? made : `${made} of ${component}`;
}

/** If time limits a campaign, the attempts that are directed at a change take the place of others. */
function describeSharedTime(suites: readonly SuiteResult[]): readonly string[] {
  const isShared = ({ plannedRuns, searches = [] }: SuiteResult) =>
    plannedRuns === null && searches.some(({ name, attempts }) => isDirected(name) && attempts > 0);
  return suites.some(isShared) ? ["with a part of the time spent on the change"] : [];
}

function sizeOf(suites: readonly SuiteResult[]): readonly string[] {
  const files = sumBy(suites, ({ corpus }) => corpus);
  if (suites.every(({ runs }) => runs === 0)) return [`for ${pluralize(files, "corpus file")}`];
  if (isVerification({ suites })) return ["within the bounds of its searches"];
  const tried = (table: "faultPoints" | "workloads", noun: string, bound = "") => {
    const counts = suites.flatMap((suite) => Object.values(suite[table] ?? {}));
    return describeShare(counts.filter((count) => count > 0).length, counts.length, noun, bound);
  };
  const bound = suites.map(({ workloads = {} }) => boundOf(workloads)).find(Boolean);
  const ofPlan = [...tried("faultPoints", "fault point", bound), ...tried("workloads", "workload")];
  const shares = [...ofPlan, ...shareOfRuns(suites.filter(({ faultPoints }) => ofPlan.length === 0 || !faultPoints))];
  return shares.length > 0 ? [`for ${joinNames(shares)}`] : [];
}

function describeShare(part: number, whole: number, noun: string, bound = ""): readonly string[] {
  return part < whole ? [`${formatCount(part)} of ${bound}${pluralize(whole, noun)}`] : [];
}

function shareOfRuns(suites: readonly SuiteResult[]): readonly string[] {
  const made = sumBy(suites, ({ runs }) => runs);
  const wholeOf = (field: "plannedRuns" | "defaultRuns") =>
    sumBy(suites, (suite) => Math.max(suite.runs, suite[field] ?? 0));
  return [
    ...describeShare(made, wholeOf("plannedRuns"), "planned run"),
    ...describeShare(made, wholeOf("defaultRuns"), "default run"),
  ].slice(0, 1);
}

const SUBJECTS = { models: "built-in models", real: "real components", user: "your code" } as const;

/** Says whose code a campaign has tested. Returns an empty text for a result of an earlier release. */
export function describeTested({ suites }: Pick<CampaignResult, "suites">): string {
  const subjects = [...new Set(suites.flatMap(({ tested }) => tested ?? []))];
  if (subjects.length === 0) return "";
  const only = subjects.every((subject) => subject === "models") ? "only " : "";
  return `tested ${only}${joinNames(subjects.map((subject) => SUBJECTS[subject]))}`;
}

/** Returns the words that follow the verdict: the extent and the subject of a pass, and any pre-existing violations. */
export function verdictSuffix(result: Pick<CampaignResult, "suites" | "shard" | "component" | "verdict">): string {
  const preexisting = preexistingSuffix(result.suites, result.verdict);
  if (result.verdict !== "holds") return preexisting;
  const extent = extentOf(result);
  const tested = describeTested(result);
  return `${extent && ` ${extent}`}${preexisting}${tested && `; ${tested}`}`;
}
