import type { AnySuite } from "../engine/harness/suite/suite.ts";
import { FAULT_KINDS } from "../engine/simulator/faults.ts";
import { loadCatalogue } from "./bugs/catalogue.ts";
import { loadFindings } from "./bugs/known-findings.ts";
import { entryName, namedScenarios } from "./loader/corpus.ts";
import { loadSuites, pickSuites } from "./loader/suites.ts";

export type Inventory = Awaited<ReturnType<typeof loadInventory>>;

/**
 * Loads an inventory of what seatrial can test: the named suites (by default all) with their known findings and seeded
 * bugs, and the kinds of fault.
 */
export async function loadInventory(
  names: readonly string[],
  modules: readonly string[] = [],
  findingPaths?: readonly string[],
) {
  const suites = await loadSuites(modules);
  const picked = pickSuites(suites, names);
  const findings = loadFindings(suites, findingPaths).filter((finding) =>
    picked.some(({ name }) => finding.suites.includes(name)),
  );
  const bugs = loadCatalogue().filter(({ bug }) => picked.some(({ name }) => name === bug.suite));
  return {
    suites: picked.map((suite) => inventoryOf(suites, suite)),
    findings: findings.map(({ finding: { edits: _edits, ...rest }, file }) => ({ ...rest, file })),
    bugs: bugs.map(({ bug: { id, title, suite, source, violates } }) => ({ id, title, suite, source, violates })),
    faults: [...FAULT_KINDS],
  };
}

function inventoryOf(suites: readonly AnySuite[], suite: AnySuite) {
  return {
    name: suite.name,
    summary: suite.summary,
    profiles: Object.values(suite.profiles),
    properties: suite.properties.map(({ id, kind, source }) => ({ id, kind, source })),
    scenarios: namedScenarios(suites, suite).map((entry) => ({
      name: entryName(entry),
      file: entry.file,
      title: entry.scenario.title ?? "",
      expect: entry.scenario.expect?.verdict ?? "holds",
    })),
  };
}
