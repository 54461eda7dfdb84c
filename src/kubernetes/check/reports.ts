import { referenceLines } from "../../engine/checkers/decide.ts";
import { printable } from "../../engine/narration/text.ts";
import { markdownCell } from "../../engine/reporters/format.ts";
import { escapeXml } from "../../engine/reporters/junit.ts";
import { manualPath } from "../../runner/files/project.ts";
import { entryPointName } from "../cluster/driver/ingress.ts";
import { displayName } from "../cluster/driver/names.ts";
import { footnotesOf } from "./cells.ts";
import { fixAsMarkdown } from "./fix/report.ts";
import { matrixRows, SERVICE_CELLS } from "./render.ts";
import { detailsInSection, HEADINGS, sectionsOf, suggestionsFor } from "./report/sections.ts";
import {
  detailsOf,
  gapsIn,
  guessInWords,
  headlineOf,
  placeOf,
  scopeInWords,
  unmetAsYaml,
  unmetHeading,
  verdictInWords,
} from "./report/wording.ts";
import type { CheckResult, Risk } from "./result.ts";

/**
 * Renders a result as JUnit XML, with a test case for each object that should run, and for each service in each
 * incident. Risks that do not fail the command, and things that were not checked, become skipped test cases.
 */
export function checkAsJunit(result: CheckResult): string {
  const { loaded, incidents, problems, gate, risks } = result;
  const names = [...new Set(incidents.map(({ incident }) => incident))];
  const limited = incidents
    .flatMap((one) => one.workloads.map(displayName))
    .filter((name) => gate.limited.includes(name));
  const services = [...new Set([...incidents.flatMap((one) => one.services.map(entryPointName)), ...limited])];
  const all = [
    ...loaded
      .filter(({ state }) => state !== "not simulated")
      .map((object) => ({ subject: displayName(object), incident: "" })),
    ...services.flatMap((service) => names.map((incident) => ({ subject: service, incident }))),
    ...problems,
  ];
  const cases = [...new Map(all.map((one) => [`${one.incident} ${one.subject}`, one])).values()];
  const xml = (text: string) => escapeXml(printable(text));
  const testCase = (group: string, name: string, content: string) =>
    `    <testcase classname="${xml(group)}" name="${xml(name)}" time="0"${content === "" ? "/>" : `>${content}</testcase>`}`;
  const explained = (risk: Risk) =>
    [placeOf(risk), headlineOf(risk), ...detailsOf(risk)].filter(Boolean).map(xml).join("\n");
  const decided = cases.map(({ subject, incident }) => {
    const texts = problems
      .filter((one) => one.subject === subject && one.incident === incident)
      .map(({ text }) => text);
    if (texts.length === 0) return testCase(incident || "calm", subject, "");
    const causes = risks.filter(
      (risk) => risk.severity === "failure" && [displayName(risk), ...(risk.services ?? [])].includes(subject),
    );
    const failure = `<failure message="${xml(texts.join("; "))}">${causes.map(explained).join("\n\n")}</failure>`;
    return testCase(incident || "calm", subject, failure);
  });
  const skipped = [
    ...risks
      .filter(({ severity }) => severity === "warning")
      .map((risk) => {
        const name = [displayName(risk), risk.key ?? []].flat().join(": ");
        const message = `${risk.unconfirmed === undefined ? "" : "Unconfirmed: "}${headlineOf(risk)}`;
        return testCase(risk.id, name, `<skipped message="${xml(message)}">${explained(risk)}</skipped>`);
      }),
    ...gapsIn(result).map((gap) => testCase("not-checked", gap, `<skipped message="${xml(`Not checked: ${gap}`)}"/>`)),
  ];
  const unmet = unmetAsYaml(result);
  const error = (text: string) =>
    `<error message="${xml(text)}"${unmet === "" ? "/>" : `>${escapeXml(unmet)}</error>`}`;
  const undecided = gate.undecided === undefined ? [] : [testCase("verdict", "undecided", error(gate.undecided))];
  const elements = [...decided, ...skipped, ...undecided];
  const failed = new Set(problems.map(({ subject, incident }) => `${incident} ${subject}`)).size;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites name="seatrial">',
    `  <testsuite name="check" tests="${elements.length}" failures="${failed}" errors="${undecided.length}" skipped="${skipped.length}">`,
    ...elements,
    "  </testsuite>",
    "</testsuites>",
    "",
  ].join("\n");
}

/** Renders a result as Markdown for a pull request comment. */
export function checkAsMarkdown(result: CheckResult): string {
  const { incidents, guesses, risks, doubtedServices = [] } = result;
  const [head, ...rows] = matrixRows(incidents, doubtedServices);
  const line = (cells: readonly string[]) => `| ${cells.map(markdownCell).join(" | ")} |`;
  const item = (risk: Risk) => [
    `- **${markdownCell(displayName(risk))}** ${markdownCell(risk.text)}${risk.file === undefined ? "" : ` (${markdownCell(placeOf(risk))})`}`,
    ...detailsInSection(risk).map((text) => `  - ${markdownCell(text)}`),
  ];
  const sections = sectionsOf(risks);
  const section = (title: string, lines: readonly string[]) => (lines.length === 0 ? [] : ["", title, "", ...lines]);
  const notes = [
    ...guesses.map((guess) => `- Guessed: ${markdownCell(guessInWords(guess))}`),
    ...sections.notes.flatMap(item),
  ];
  const table =
    head === undefined || rows.length === 0 ? [] : [line(head), line(head.map(() => "---")), ...rows.map(line)];
  const scope = scopeInWords(result);
  // An indented code block cannot be ended by a name in it.
  const unmet = unmetAsYaml(result)
    .split("\n")
    .flatMap((text) => (text === "" ? [] : `    ${text}`));
  const suggestions = suggestionsFor(risks).map((text) => `- ${markdownCell(text)}`);
  return [
    `### seatrial check: ${verdictInWords(result)}`,
    ...(scope === "" ? [] : ["", markdownCell(scope)]),
    ...referenceLines(manualPath(), result.verdict, result.gate.unmet).flatMap((text) => ["", markdownCell(text)]),
    ...section(unmetHeading(result), unmet),
    ...section(HEADINGS.failures, sections.failures.flatMap(item)),
    ...section(HEADINGS.ranked, sections.ranked.flatMap(item)),
    ...section(HEADINGS.suggestions, suggestions),
    ...section(HEADINGS.observations, sections.observations.flatMap(item)),
    ...section(SERVICE_CELLS, table),
    ...footnotesOf(doubtedServices).flatMap((text) => ["", markdownCell(text)]),
    ...section("<details><summary>Guesses and notes</summary>", notes.length === 0 ? [] : [...notes, "", "</details>"]),
    ...(result.fix === undefined ? [] : [fixAsMarkdown(result.fix)]),
    "",
  ].join("\n");
}
