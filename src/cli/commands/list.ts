import process from "node:process";
import type { AnySuite } from "../../harness/suite.ts";
import { entryName, namedScenarios } from "../../loader/corpus.ts";
import { loadSuites, pickSuites } from "../../loader/suites.ts";
import { formatTable, pluralize, wrapText } from "../../reporters/format.ts";
import { loadCatalogue } from "../../runner/bugs/catalogue.ts";
import { loadFindings } from "../../runner/bugs/known-findings.ts";
import { FAULT_KINDS } from "../../simulator/faults.ts";
import { EXIT, type ExitStatus } from "../exit.ts";

/** The options of `list`, as commander gives them. */
export interface ListCommandOptions {
  readonly suites?: readonly string[];
  readonly json?: boolean;
  readonly findings?: readonly string[];
}

/** Prints suites, known findings, seeded bugs and kinds of fault. */
export async function listCommand(names: readonly string[], options: ListCommandOptions): Promise<ExitStatus> {
  const suites = await loadSuites(options.suites ?? []);
  const picked = pickSuites(suites, names);
  const findings = loadFindings(suites, options.findings).filter((finding) =>
    picked.some(({ name }) => finding.suites.includes(name)),
  );
  const bugs = loadCatalogue().filter(({ bug }) => picked.some(({ name }) => name === bug.suite));
  const inventory = {
    suites: picked.map((suite) => inventoryOf(suites, suite)),
    findings: findings.map(({ finding: { edits: _edits, ...told }, file }) => ({ ...told, file })),
    bugs: bugs.map(({ bug: { id, title, suite, source, violates } }) => ({ id, title, suite, source, violates })),
    faults: [...FAULT_KINDS],
  };
  process.stdout.write(options.json === true ? `${JSON.stringify(inventory, null, 2)}\n` : render(inventory));
  return EXIT.holds;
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

interface Inventory {
  readonly suites: readonly ReturnType<typeof inventoryOf>[];
  readonly findings: readonly {
    readonly id: string;
    readonly title: string;
    readonly reference: string;
    readonly affects: string;
  }[];
  readonly bugs: readonly {
    readonly id: string;
    readonly title: string;
    readonly suite: string;
    readonly source: string;
  }[];
  readonly faults: readonly string[];
}

const KINDS = {
  always: "must hold at every step",
  eventually: "must hold some time after the faults have stopped, and keep holding",
  sometimes: "a situation that some runs should reach",
} as const;

function render({ suites, findings, bugs, faults }: Inventory): string {
  const lines: string[] = [];
  for (const suite of suites) {
    lines.push(`${suite.name}: ${suite.summary}`, "");
    lines.push(
      "  Profiles:",
      indented(formatTable([["", "runs", "chaos s", "operations", "faults"], ...suite.profiles.map(profileRow)])),
    );
    for (const kind of ["always", "eventually", "sometimes"] as const) {
      const properties = suite.properties.filter((property) => property.kind === kind);
      if (properties.length === 0) continue;
      lines.push("", `  ${kind}: ${KINDS[kind]}`);
      for (const { id, source } of properties) lines.push(`    ${id}`, wrapText(source, 100, "        "));
    }
    if (suite.scenarios.length > 0) lines.push("", `  ${pluralize(suite.scenarios.length, "named scenario")}:`);
    for (const { file, title, expect } of suite.scenarios)
      lines.push(
        `    ${file}${expect === "holds" ? "" : `  (expected to be ${expect})`}`,
        ...(title === "" ? [] : [`        ${title}`]),
      );
    lines.push("");
  }
  if (findings.length > 0)
    lines.push(
      "Known findings (bugs of the real software that the models have, too):",
      ...findings.flatMap(({ id, title, reference, affects }) => [
        `    ${id}`,
        wrapText(`${title} (${reference}; ${affects})`, 100, "        "),
      ]),
      "",
    );
  if (bugs.length > 0)
    lines.push(
      "Seeded bugs (look for one with seatrial bugs ID):",
      indented(formatTable(bugs.map(({ id, title, source }) => [id, `${title} (${source})`]))),
      "",
    );
  lines.push("Kinds of fault:", wrapText(`${faults.join(", ")}.`, 100, "  "), "");
  return `${lines.join("\n")}`;
}

function profileRow({
  name,
  runs,
  chaosMsMax,
  operationsMax,
  faultsMax,
}: Inventory["suites"][number]["profiles"][number]): string[] {
  return [name, String(runs), String(chaosMsMax / 1000), String(operationsMax), String(faultsMax)];
}

function indented(text: string): string {
  return text.replace(/^/gm, "    ");
}
