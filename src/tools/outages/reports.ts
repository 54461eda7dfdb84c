import { entryPointName } from "../../cluster/driver/ingress.ts";
import { displayName } from "../../cluster/driver/names.ts";
import { printable } from "../../narration/text.ts";
import { escapeXml } from "../../reporters/junit.ts";
import { markdownCell } from "../../reporters/markdown.ts";
import { fixAsMarkdown } from "./fix/report.ts";
import { matrixRows, SERVICE_CELLS } from "./render.ts";
import type { CheckProblem, CheckResult } from "./result.ts";

/** JUnit XML with a test case for each object that should run, and for each service in each incident. */
export function checkAsJunit({ loaded, incidents }: CheckResult, problems: readonly CheckProblem[]): string {
  const names = [...new Set(incidents.map(({ incident }) => incident))];
  const services = [...new Set(incidents.flatMap((one) => one.services.map(entryPointName)))];
  const cases = [
    ...loaded
      .filter(({ state }) => state !== "not simulated")
      .map((object) => ({ subject: displayName(object), incident: "" })),
    ...services.flatMap((service) => names.map((incident) => ({ subject: service, incident }))),
  ];
  const isCase = new Set(cases.map(({ subject, incident }) => `${incident} ${subject}`));
  const others = problems.filter(({ subject, incident }) => !isCase.has(`${incident} ${subject}`));
  const elements = [...cases, ...others].map(({ subject, incident }) => {
    const failures = problems.filter((one) => one.subject === subject && one.incident === incident);
    const head = `    <testcase classname="${escapeXml(incident || "calm")}" name="${escapeXml(printable(subject))}" time="0"`;
    const message = failures.map(({ text }) => text).join("; ");
    return failures.length === 0
      ? `${head}/>`
      : `${head}><failure message="${escapeXml(printable(message))}"/></testcase>`;
  });
  const failed = new Set(problems.map(({ subject, incident }) => `${incident} ${subject}`)).size;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites name="seatrial">',
    `  <testsuite name="check" tests="${elements.length}" failures="${failed}">`,
    ...elements,
    "  </testsuite>",
    "</testsuites>",
    "",
  ].join("\n");
}

/** Markdown for the comment of a pull request. */
export function checkAsMarkdown(result: CheckResult, problems: readonly CheckProblem[]): string {
  const { incidents, findings } = result;
  const [head, ...rows] = matrixRows(incidents);
  const line = (cells: readonly string[]) => `| ${cells.map(markdownCell).join(" | ")} |`;
  return [
    `### seatrial check: ${problems.length === 0 ? "no problems" : `${problems.length} to look at`}`,
    "",
    ...problems.map(
      ({ subject, incident, text }) =>
        `- **${markdownCell(subject)}**${incident === "" ? "" : ` (${incident})`}: ${markdownCell(text)}`,
    ),
    ...findings.map((finding) => `- ${markdownCell(displayName(finding))} ${markdownCell(finding.text)}`),
    ...(head === undefined || rows.length === 0
      ? []
      : ["", SERVICE_CELLS, "", line(head), line(head.map(() => "---")).replaceAll("\\", ""), ...rows.map(line)]),
    ...(result.fix === undefined ? [] : [fixAsMarkdown(result.fix)]),
    "",
  ].join("\n");
}
