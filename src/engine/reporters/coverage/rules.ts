import type { SuiteResult } from "../../harness/results/result.ts";
import { compareText } from "../../simulator/collections.ts";
import { componentsOfRules } from "./components.ts";

/** A row of a suite's table of rules by fault. */
export interface RuleRow {
  readonly name: string;
  /**
   * The kind of row. Only a `rule` counts towards rule coverage. An `unlisted` rule was taken but is not in the suite's
   * list, so the result cannot tell which other rules of its component were missed. A `message` row counts delivered
   * messages.
   */
  readonly kind: "rule" | "unlisted" | "message";
  readonly component: string;
  /**
   * The hit count for each column (kind of fault). A hit during several kinds of fault counts in each of their columns.
   */
  readonly counts: readonly number[];
}

/** The name of the pseudo-component that holds all rows that count delivered messages. */
export const MESSAGES_COMPONENT = "messages";

/** A cache of each suite's rows, because most parts of a report need the same rows. */
const rowsOfSuite = new WeakMap<SuiteResult, readonly RuleRow[]>();

/**
 * Returns the rows of a suite's coverage table, which counts each rule (branch of a model) and delivered message by
 * kind of fault. The rows are sorted by name. Rules that were never taken have only zeros.
 */
export function ruleRowsOf(suite: SuiteResult): readonly RuleRow[] {
  return rowsOfSuite.getOrInsertComputed(suite, classifyRows);
}

function classifyRows({ suite, coverage }: SuiteResult): readonly RuleRow[] {
  const { columns, rows, neverTaken, rules } = coverage;
  const countsOf = new Map([
    ...neverTaken.map((name) => [name, columns.map(() => 0)] as const),
    ...Object.entries(rows),
  ]);
  const listed = new Set([...rules, ...neverTaken]);
  const componentOf = componentsOfRules(suite, [...countsOf.keys()]);
  return [...countsOf]
    .sort(([a], [b]) => compareText(a, b))
    .map(([name, counts]): RuleRow => {
      // Tell messages from rules by their names: a message name has no slash, except after a space, as in `apiCall
      // update pods/status`.
      if (!listed.has(name) && !/^[^\s/]+\/\S+$/.test(name))
        return { name, kind: "message", component: MESSAGES_COMPONENT, counts };
      const kind = listed.has(name) ? "rule" : "unlisted";
      return { name, kind, component: componentOf(name), counts };
    });
}

/** The rules that any of the suites lists, with the hits of all suites added up. */
export function mergeRuleRows(suites: readonly SuiteResult[]): {
  readonly columns: readonly string[];
  readonly rows: readonly RuleRow[];
} {
  const columns = [...new Set(suites.flatMap(({ coverage }) => coverage.columns))];
  const merged = new Map<string, RuleRow>();
  for (const suite of suites) {
    const places = columns.map((column) => suite.coverage.columns.indexOf(column));
    for (const row of ruleRowsOf(suite)) {
      if (row.kind === "message") continue;
      const key = `${row.component} ${row.name}`;
      const before = merged.get(key);
      const counts = places.map((place, column) => (row.counts[place] ?? 0) + (before?.counts[column] ?? 0));
      merged.set(key, { ...row, kind: before?.kind === "rule" ? "rule" : row.kind, counts });
    }
  }
  const rows = [...merged.values()].filter(({ kind }) => kind === "rule");
  return { columns, rows: rows.sort((a, b) => compareText(a.name, b.name)) };
}

export function isRuleHit({ counts }: RuleRow): boolean {
  return counts.some((hits) => hits > 0);
}

/** The indices of the columns in which any row has a hit. */
export function usedColumns(columns: readonly string[], rows: readonly RuleRow[]): readonly number[] {
  return [...columns.keys()].filter((column) => rows.some(({ counts }) => (counts[column] ?? 0) > 0));
}
