import type { CampaignResult, SuiteResult } from "../harness/results/result.ts";
import { caveatsOf, footnotesOf } from "../harness/verdict/caveats.ts";
import { extentOf } from "../harness/verdict/extent.ts";
import { type Problem, problemsOf } from "../harness/verdict/verdict.ts";
import { describeViolatedBounds, statesOf, whyUnverified } from "../harness/verdict/verification.ts";
import { parsePlace } from "./annotations.ts";
import { describeClients, sampleOf } from "./clients.ts";
import { describeFinding } from "./known-findings.ts";
import { lacksLiveness } from "./property-status.ts";
import { acceptanceOf, describePullRequest } from "./pull-request.ts";

/**
 * JUnit XML for a CI server, with one test case per property, and one per known finding that the campaign reproduced.
 * Anything that leaves the campaign undecided is an error. A property is skipped only if no run checked or reached it.
 */
export function renderJunit(result: CampaignResult): string {
  const problems = problemsOf(result);
  const own = (suite: string) => problems.filter((problem) => problem.suite === suite);
  const suites = result.suites.map((suite) => suiteElement(suite, result, own(suite.suite)));
  const others = problems.filter((problem) => result.suites.every(({ suite }) => suite !== problem.suite));
  const otherCases = others.map((problem) => problemCase(problem));
  if (others.length > 0) suites.push(element("campaign", otherCases, 0, {}));
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites name="seatrial">',
    ...suites,
    "</testsuites>",
    "",
  ].join("\n");
}

/**
 * The maximum number of errors per suite that become JUnit test cases, because one bug can end every run with an error.
 */
const ERROR_CASES_MAX = 100;

type Attributes = Readonly<Record<string, string | number | undefined>>;

interface Case {
  readonly name: string;
  /** The element that says how the test case ended. One that has passed has only its output, or no element. */
  readonly outcome?: "system-out" | "failure" | "error" | "skipped";
  readonly attributes?: Attributes;
  readonly lines?: readonly string[];
  /** The place of the violated property, or else of the code that has failed. */
  readonly place?: string | undefined;
}

function suiteElement(suite: SuiteResult, result: CampaignResult, problems: readonly Problem[]): string {
  const { faults, seed, profile, hash, schedule, manifests } = result;
  const known = new Set(suite.properties.map(({ id }) => id));
  const cases: Case[] = [
    ...suite.properties.map((property) => propertyCase(suite, property)),
    ...suite.violations
      .filter(({ property }) => !known.has(property))
      .map((violation) => violationCase([violation], suite)),
    ...suite.knownFindings.map(findingCase),
    ...(suite.preexisting ?? []).map((violation, i) => preexistingCase(violation, i)),
    ...extentCases(suite, result),
    ...(suite === result.suites[0] ? pullRequestCases(result) : []),
    ...undecidedCases(suite),
    // Skip undecided runs and errors here, because they get their own, more detailed test cases.
    ...problems
      .filter(({ kind }) => kind !== "undecided-runs" && kind !== "dropped-files" && kind !== "errors")
      .map((problem) => problemCase(problem, problem.kind === "untested" ? sampleOf(suite)?.lines : undefined)),
    ...faults
      .filter((fault) => fault.suite === suite.suite)
      .slice(0, ERROR_CASES_MAX)
      .map((fault) => errorCase(fault, suite)),
  ];
  const limits = caveatsOf({ ...result, suites: [suite] }).join(" ") || undefined;
  const notes = footnotesOf({ suites: [suite] }).join(" ") || undefined;
  const clients = describeClients(suite).join(" ") || undefined;
  const properties = suite.verification
    ? { searches: suite.runs, states: statesOf([suite]), limits }
    : { seed, profile, schedule, manifests, runs: suite.runs, hash, clients, limits, notes };
  return element(suite.suite, cases, suite.wallSeconds, { ...properties, tested: suite.tested });
}

function element(suite: string, cases: readonly Case[], seconds: number, properties: Attributes): string {
  const number = (outcome: Case["outcome"]) => cases.filter((each) => each.outcome === outcome).length;
  const counts = {
    tests: cases.length,
    failures: number("failure"),
    errors: number("error"),
    skipped: number("skipped"),
  };
  return [
    `  ${openTag("testsuite", { name: suite, ...counts, time: seconds.toFixed(3) })}>`,
    "    <properties>",
    ...Object.entries(properties)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => `      ${openTag("property", { name, value })}/>`),
    "    </properties>",
    ...cases.map(({ name, outcome, attributes = {}, lines = [], place }) => {
      const head = `    ${openTag("testcase", { classname: suite, name, ...parsePlace(place), time: 0 })}`;
      if (outcome === undefined) return `${head}/>`;
      const end = lines.length === 0 ? "/>" : `>${escapeXml(lines.join("\n"))}</${outcome}>`;
      return `${head}>\n      ${openTag(outcome, attributes)}${end}\n    </testcase>`;
    }),
    "  </testsuite>",
  ].join("\n");
}

/** Returns a start tag without its closing bracket. */
function openTag(name: string, attributes: Attributes): string {
  const pairs = Object.entries(attributes).map(([key, value]) => ` ${key}="${escapeXml(String(value))}"`);
  return `<${name}${pairs.join("")}`;
}

/** Returns a line such as `replay: COMMAND`, or none if there is no value. */
function labelled(label: string, value: string | null | undefined): string[] {
  return value === null || value === undefined ? [] : [`${label}: ${value}`];
}

function propertyCase(suite: SuiteResult, property: SuiteResult["properties"][number]): Case {
  const { id, kind, required } = property;
  const violations = suite.violations.filter((violation) => violation.property === id);
  if (violations.length > 0) return violationCase(violations, suite);
  if (suite.preexisting?.some((violation) => violation.property === id))
    return skippedCase(id, "it has only pre-existing violations");
  const unverified = whyUnverified(suite, property);
  if (unverified !== null) return skippedCase(id, unverified);
  // A run counts as a known finding only if it holds with the fix of that finding, so the property was checked.
  const known = suite.knownFindings.filter(({ properties }) => properties.includes(id)).map((finding) => finding.id);
  if (known.length > 0) return passedCase(id, [`It holds, apart from these known findings: ${known.join(", ")}`]);
  if (suite.verification !== undefined && kind === "sometimes" && (suite.reached[id] ?? 0) === 0)
    return skippedCase(id, "no search reached it");
  if (suite.runs + suite.corpus === 0) return skippedCase(id, "no run has checked it");
  if (kind === "sometimes" && (suite.reached[id] ?? 0) === 0) return skippedCase(id, "never reached by these runs");
  if (required === true && (suite.reached[id] ?? 0) === 0) return skippedCase(id, "it had nothing to check");
  if (kind === "eventually" && lacksLiveness(suite)) return skippedCase(id, "no run had to meet it");
  return { name: id };
}

/** JUnit has no verdict line, so a limited pass gets a skipped test case that CI servers list by its name. */
function extentCases(suite: SuiteResult, result: CampaignResult): Case[] {
  const extent = suite.verdict === "holds" ? extentOf({ ...result, suites: [suite] }) : "";
  return extent === "" ? [] : [skippedCase(`holds ${extent}`, "the rest was not tested")];
}

/** The findings have their own test cases, so this one only carries the sentences and the comments. */
function pullRequestCases(result: CampaignResult): Case[] {
  const acceptance = acceptanceOf(result);
  const lines = [...describePullRequest(result), ...(acceptance ? [acceptance.advice, ...acceptance.comments] : [])];
  return lines.length === 0 ? [] : [passedCase("notes on the pull request", lines)];
}

function skippedCase(name: string, why: string): Case {
  return { name, outcome: "skipped", attributes: { message: why } };
}

function problemCase({ kind, suite, message, remedy }: Problem, sample: readonly string[] = []): Case {
  const lines = remedy === undefined ? sample : [...sample, remedy];
  const name = suite === null ? message : `${suite}: ${message}`;
  return { name, outcome: "error", attributes: { message: name, type: kind }, lines };
}

function passedCase(name: string, lines: readonly string[]): Case {
  return { name, outcome: "system-out", lines };
}

function findingCase(finding: SuiteResult["knownFindings"][number]): Case {
  const { id, properties, replay } = finding;
  const lines = [describeFinding(finding), `violates: ${properties.join(", ")}`, ...labelled("replay", replay)];
  return passedCase(`reproduces the known finding ${id}`, lines);
}

/** Builds a skipped test case for a violation that the base revision has too, as for an expected failure. */
function preexistingCase(violation: SuiteResult["violations"][number], index: number): Case {
  const { property, explanation, comparison = "", scenarioFile, replay } = violation;
  const lines = [comparison, ...labelled("counterexample", scenarioFile), ...labelled("replay", replay)];
  const attributes = { type: "pre-existing", message: explanation };
  return { name: `pre-existing violation ${index + 1}: ${property}`, outcome: "skipped", attributes, lines };
}

/** Builds one JUnit test case from all violations of a property. Each violation has a different cause. */
function violationCase(violations: SuiteResult["violations"], suite: SuiteResult): Case {
  const lines = violations.flatMap(
    ({ explanation, run, occurrences, replay, scenarioFile, comparison, story = [], notes = [] }, i) => [
      ...(i === 0 ? [] : [""]),
      explanation,
      ...notes,
      ...labelled("counted as new", comparison),
      describeViolatedBounds(suite, run) ??
        `runs that violate it: ${occurrences}${run === null ? "" : `, first ${run}`}`,
      ...labelled("counterexample", scenarioFile),
      ...labelled("replay", replay),
      ...story,
    ],
  );
  const { property, explanation, checkedAt, place } = violations[0]!;
  const attributes = { message: explanation, type: property };
  return { name: property, outcome: "failure", attributes, lines, place: checkedAt ?? place };
}

function undecidedCases({ unknown }: SuiteResult): Case[] {
  if (unknown.length === 0) return [];
  const lines = unknown.flatMap(({ run, reason, replay }) => [
    `${run === null ? "file of the corpus" : `run ${run}`}: ${reason}`,
    ...labelled("replay", replay),
  ]);
  const attributes = { message: `${unknown.length} undecided`, type: "undecided" };
  return [{ name: "undecided runs", outcome: "error", attributes, lines }];
}

function errorCase(
  { run, seed, message, replay }: CampaignResult["faults"][number],
  { verification }: SuiteResult,
): Case {
  const isOfSearch = verification !== undefined && verification.sampled === undefined;
  const name = run === null ? "error in the corpus" : `error in ${isOfSearch ? "search" : "run"} ${run}`;
  const where = run === null || isOfSearch ? [] : [`run ${run}, scenario seed ${seed}`];
  const lines = [...where, message, ...labelled("replay", replay)];
  return { name, outcome: "error", attributes: { message: message.split("\n")[0], type: "fault" }, lines };
}

/** Escapes XML text or an attribute. U+FFFD replaces characters that XML does not allow. */
export function escapeXml(text: string): string {
  return text
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, "\ufffd")
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}
