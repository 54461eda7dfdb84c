/** The figures of a campaign over all its searches and saved scenarios. Every report takes them from here. */

import { CORPUS, type SearchFigures } from "../harness/campaign/search-figures.ts";
import type { SuiteResult } from "../harness/results/result.ts";
import { sideSearchesOf } from "../harness/results/search-results.ts";
import { formatCount } from "../narration/numbers.ts";
import { joinNames } from "../narration/text.ts";
import { addCounts, sumBy, totalOf } from "../simulator/collections.ts";
import { formatSeconds } from "./format.ts";

/** The work of one search, or of the saved scenarios, in one suite. */
interface Work {
  /** The word for its attempts, such as `walks`. */
  readonly label: string;
  readonly runs: number;
  readonly figures: SearchFigures;
}

function workOf({ corpus, searches = [], searchFigures = {} }: SuiteResult): readonly Work[] {
  const rows = [...searches, { name: CORPUS, noun: "saved scenario", attempts: corpus }];
  return rows
    .filter(({ attempts }) => attempts > 0)
    .map(({ name, noun, attempts }) => ({ label: `${noun}s`, runs: attempts, figures: searchFigures[name] ?? {} }));
}

function partialWorkOf(suites: readonly SuiteResult[]): readonly Work[] {
  return suites.flatMap(workOf).filter(({ figures }) => figures.isPartial);
}

/** Counts the attempts of all searches, and the saved scenarios. */
export function attemptCountOf(suites: readonly SuiteResult[]): number {
  return sumBy(suites.flatMap(workOf), ({ runs }) => runs);
}

/** Returns how many faults all searches of some suites have injected, by kind. */
export function injectedFaultsOf(suites: readonly SuiteResult[]): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const { faults } of suites) addCounts(counts, faults);
  for (const { figures } of partialWorkOf(suites)) addCounts(counts, figures.faults);
  return counts;
}

/** A figure as reports print it. */
export interface Figure {
  /** The value, or words that say why there is none. */
  readonly text: string;
  readonly isKnown: boolean;
  /** The searches that the value leaves out, as in ` without small worlds`. Empty if there is none. */
  readonly limit: string;
}

const NO_CLOCK = "no clock";
const NOT_COUNTED = "not counted";
const NOT_CHECKED = "not checked";
const NOT_RECORDED = "not recorded";

/** Returns the virtual time of all searches. */
export function virtualTimeOf(suites: readonly SuiteResult[]): Figure {
  const ofPartial = sumBy(partialWorkOf(suites), ({ figures }) => figures.virtualUs ?? 0) / 1e6;
  const seconds = sumBy(suites, ({ virtualSeconds }) => virtualSeconds) + ofPartial;
  return figureOf(suites, "virtualUs", formatSeconds(seconds));
}

/** Returns the number of faults that all searches have injected. */
export function faultCountOf(suites: readonly SuiteResult[]): Figure {
  return figureOf(suites, "faults", formatCount(totalOf(injectedFaultsOf(suites))));
}

function figureOf(suites: readonly SuiteResult[], field: "virtualUs" | "faults", text: string): Figure {
  const lacking = partialWorkOf(suites).filter(({ figures }) => figures[field] === undefined);
  if (lacking.length === 0) return { text, isKnown: true, limit: "" };
  if (lacking.length === suites.flatMap(workOf).length) return { text: NOT_COUNTED, isKnown: false, limit: "" };
  return { text, isKnown: true, limit: ` without ${joinNames([...new Set(lacking.map(({ label }) => label))])}` };
}

/** Returns the labels of the searches that have reached a situation, or taken a rule. */
export function searchesReaching(suite: SuiteResult, kind: "situations" | "rules", name: string): readonly string[] {
  return workOf(suite).flatMap(({ label, figures }) => (figures[kind]?.includes(name) ? label : []));
}

/**
 * Returns a table with a heading, a row for each search, and their total. Situations and rules are counted once, however
 * many searches and suites reach them. Returns null for `verify`, and if the campaign has made only numbered runs.
 */
export function searchTableOf(suites: readonly SuiteResult[]): readonly (readonly string[])[] | null {
  const hasSideSearch = sideSearchesOf(suites).length > 0;
  if (!hasSideSearch || suites.some(({ verification }) => verification !== undefined)) return null;
  const kinds = [
    ...(suites.some(({ reached }) => Object.keys(reached).length > 0) ? (["situations"] as const) : []),
    ...(suites.some(({ coverage }) => coverage.rules.length > 0) ? (["rules"] as const) : []),
  ];
  const sometimes = new Set(
    suites.flatMap(({ properties }) => properties.flatMap(({ id, kind }) => (kind === "sometimes" ? id : []))),
  );
  const countNames = (some: readonly Work[], kind: (typeof kinds)[number]) =>
    cellOf(some, kind, NOT_CHECKED, (lists) => {
      const names = lists.flat().filter((name) => kind === "rules" || sometimes.has(name));
      return formatCount(new Set(names).size);
    });
  const rowOf = (label: string, some: readonly Work[], time: string, faults: string) => [
    label,
    formatCount(sumBy(some, ({ runs }) => runs)),
    time,
    faults,
    ...kinds.map((kind) => countNames(some, kind)),
  ];
  const all = suites.flatMap(workOf);
  const rows = [...Map.groupBy(all, ({ label }) => label)].map(([label, some]) =>
    rowOf(
      label,
      some,
      cellOf(some, "virtualUs", NO_CLOCK, (times) => formatSeconds(sumBy(times, (us) => us) / 1e6)),
      cellOf(some, "faults", NOT_COUNTED, (counts) => formatCount(sumBy(counts, totalOf))),
    ),
  );
  const total = rowOf("all searches", all, virtualTimeOf(suites).text, faultCountOf(suites).text);
  return [["search", "runs", "virtual time", "faults", ...kinds], ...rows, ...(rows.length > 1 ? [total] : [])];
}

/** Formats the values that some searches have for a figure, or says why they have none. */
function cellOf<Field extends keyof SearchFigures>(
  some: readonly Work[],
  field: Field,
  lacking: string,
  format: (values: readonly NonNullable<SearchFigures[Field]>[]) => string,
): string {
  if (some.some(({ figures }) => figures.rules === undefined)) return NOT_RECORDED;
  const values = some.map(({ figures }) => figures[field]).filter((value) => value !== undefined);
  return values.length === 0 ? lacking : format(values as NonNullable<SearchFigures[Field]>[]);
}
