/** The lines that say what a campaign has tried, and what it has not. */
import { BOUND_NAMES, type Search } from "../../explorer/types.ts";
import { lacksMainSearch } from "../../harness/campaign/search-rows.ts";
import type { CampaignResult, SuiteResult } from "../../harness/results/result.ts";
import { describeBase } from "../../harness/verdict/preexisting.ts";
import { subjectOf } from "../../harness/verdict/statement.ts";
import { isVerification, widestSearches, worldCaveats } from "../../harness/verdict/verification.ts";
import { pluralize } from "../../narration/numbers.ts";
import { withPropertyNames } from "../../narration/property-names.ts";
import { joinNames, printable, truncate } from "../../narration/text.ts";
import { sumBy } from "../../simulator/collections.ts";
import type { STAY_DOWN } from "../../simulator/failures.ts";
import type { Fault } from "../../simulator/faults.ts";
import {
  briefChangeLines,
  describeChange,
  describeStep,
  differenceLines,
  summarizeChange,
  unexecutedFunctions,
} from "../change.ts";
import { describeClients } from "../clients.ts";
import { isRequired } from "../coverage/gaps.ts";
import { injectedFaultsOf } from "../figures.ts";
import { describeSideSearches } from "../format.ts";
import { describeBug, describeFinding, describeOccurrences } from "../known-findings.ts";
import { missedSituationsOf } from "../situations.ts";
import { type Layout, stepLine } from "./layout.ts";

/** The plain words for the kinds of fault, in the order in which a report lists them. */
const FAULTS: Readonly<Record<Fault["kind"] | typeof STAY_DOWN, string>> = {
  crash: "crashes",
  crashByFile: "crashes",
  kill: "killed processes",
  stayDown: "killed processes",
  terminate: "restarts",
  rollingRestart: "restarts",
  pause: "pauses",
  slow: "slow processes",
  partition: "partitions",
  partial: "partitions",
  link: "lost or late messages",
  storm: "lost or late messages",
  clog: "late messages",
  refuse: "broken connections",
  reset: "broken connections",
  halfOpen: "broken connections",
  slowDisk: "disk faults",
  hungDisk: "disk faults",
  fullDisk: "disk faults",
  diskError: "disk faults",
  corrupt: "disk faults",
  clockRate: "clock skew",
  clockJump: "clock skew",
};

/** Words that a report leaves out if it has these others, which include them. */
const INCLUDED_IN: Readonly<Record<string, string>> = {
  [FAULTS.kill]: FAULTS.crash,
  [FAULTS.slow]: FAULTS.pause,
  [FAULTS.clog]: FAULTS.link,
};

const BOUNDS = {
  requests: ["request", "requests"],
  timers: ["timeout", "timeouts"],
  crashes: ["crash", "crashes"],
  duplicates: ["duplicate", "duplicates"],
  messages: ["message in flight", "messages in flight"],
  deviations: ["message out of order", "messages out of order"],
} as const;

const SEARCHES_MAX = 4;
const FILES_MAX = 3;

/** Names the tested system, and the seed that repeats its runs. */
export function headingOf(result: CampaignResult, suites: readonly SuiteResult[], { paint, verbose }: Layout): string {
  const { seed, profile, schedule } = result;
  const subject = subjectOf(suites);
  const name = suites.length === 1 ? truncate(suites[0]!.suite) : pluralize(suites.length, "suite");
  const hasSeed = !isVerification(result) && (verbose || suites.some(({ runs }) => runs > 0));
  const settings = [
    ...(hasSeed && verbose ? [`profile ${profile}`] : []),
    ...(hasSeed ? [`seed ${seed}`] : []),
    // The count of runs then exceeds `--runs`.
    ...(hasSeed && suites.length === 1 && suites[0]!.corpus > 0 ? ["with saved scenarios"] : []),
    ...(schedule === undefined ? [] : [`schedule ${schedule}`]),
  ];
  const rest = `${subject === null ? "" : ` (${subject})`}${settings.map((one) => `, ${one}`).join("")}`;
  return printable(name) + paint.faint(printable(rest));
}

/** Names the kinds of fault that were injected. A suite's own kinds keep their names. */
export function faultLines(suites: readonly SuiteResult[], layout: Layout): string[] {
  // An exhaustive search does not count its faults.
  const kinds = Object.keys(injectedFaultsOf(suites.filter(({ verification }) => verification === undefined)));
  const known = Object.entries(FAULTS).flatMap(([kind, words]) => (kinds.includes(kind) ? words : []));
  const needed = known.filter((words) => !known.some((other) => other === INCLUDED_IN[words]));
  const names = [...new Set([...needed, ...kinds.filter((kind) => !Object.hasOwn(FAULTS, kind))])];
  return names.length === 0 ? [] : [layout.paint.faint(layout.paragraph(`Injected: ${joinNames(names, 8)}.`))];
}

/** Counts the work beside the runs if time has ended a campaign, because its few runs may be only a small part of it. */
export function sideSearchLines(suites: readonly SuiteResult[], layout: Layout): string[] {
  const isCutShort = ({ runs, plannedRuns, searches, violations }: SuiteResult) =>
    runs < (plannedRuns ?? Number.POSITIVE_INFINITY) && violations.length === 0 && !lacksMainSearch(searches);
  const made = describeSideSearches(suites.filter(isCutShort));
  return made.length === 0 ? [] : [layout.paint.faint(layout.paragraph(`Besides the runs: ${joinNames(made)}.`))];
}

/** Returns the lines about one suite that a report has with one suite and with several. */
export function suiteNotes(suite: SuiteResult, result: CampaignResult, layout: Layout): string[] {
  const prefix = result.suites.length > 1 && !layout.verbose ? `${suite.suite}: ` : "";
  const clients = describeClients(suite);
  // The remarks of a verbose report have the bounds, and the reasons for further runs.
  const bounds = layout.verbose ? [] : describeBoundsOf(suite);
  return [
    ...(layout.verbose ? [] : describeContinuation(suite).map((sentence) => layout.paragraph(prefix + sentence))),
    ...(clients.length === 0 ? [] : [layout.paragraph(prefix + clients.join(" "))]),
    ...layout.list(bounds, SEARCHES_MAX, "line", (sentence) => [layout.paragraph(prefix + sentence)]),
    ...changeLines(suite, result, prefix, layout),
  ];
}

/** Says why a campaign has made more runs than the user has asked for. */
export function describeContinuation(suite: SuiteResult): readonly string[] {
  // The time may have been up before the first further run.
  if (suite.continued === undefined || suite.runs <= suite.continued.afterRuns) return [];
  const reasons = withPropertyNames([suite], joinNames(suite.continued.reasons, 2));
  return [`Made more runs than planned, because ${reasons}.`];
}

/** Returns sentences that say which states `verify` has explored. Returns none for `run`, and after a violation. */
export function describeBoundsOf(suite: SuiteResult): readonly string[] {
  const { verification, violations } = suite;
  if (verification === undefined || violations.length > 0 || verification.hasErrors === true) return [];
  return [
    ...widestSearches(verification).shown.map(describeSearch),
    ...worldCaveats(suite),
    ...(verification.scope === undefined ? [] : [verification.scope]),
  ].map((sentence) => `${sentence}.`);
}

function describeSearch({ bounds, states, safetyOnly, beyondConstraint }: Search): string {
  const limits = BOUND_NAMES.flatMap((name) => {
    const limit = bounds[name];
    return typeof limit === "number" && limit > 0 ? pluralize(limit, BOUNDS[name][0], BOUNDS[name][1]) : [];
  });
  const absent = BOUND_NAMES.flatMap((name) => (bounds[name] === 0 ? BOUNDS[name][1] : []));
  const clauses = [
    ...(limits.length > 0 ? [` with at most ${joinNames(limits)}`] : []),
    ...(absent.length > 0 ? [` without ${joinNames(absent).replace(" and ", " or ")}`] : []),
    ...(beyondConstraint ? [" and only within your constraint"] : []),
    ...(safetyOnly ? [" for safety but not for liveness"] : []),
  ];
  return `Explored all ${pluralize(states, "state")}${clauses.join(",")}`;
}

function changeLines({ change }: SuiteResult, { base }: CampaignResult, prefix: string, layout: Layout): string[] {
  if (change === undefined) return [];
  const { verbose, paint } = layout;
  const since = base === undefined ? "the base" : describeBase(base);
  const [first, ...others] = verbose
    ? [describeChange(change), ...summarizeChange(change, true)]
    : briefChangeLines(change, since);
  const lines = [layout.paragraph(prefix + first!), ...others.map((line) => layout.paragraph(line, "    "))];
  const { smallest } = change;
  if (smallest === undefined) return lines;
  lines.push(layout.paragraph(describeStep(smallest), "    "));
  lines.push(...differenceLines(smallest, verbose).map((line) => `      ${printable(line)}`));
  if (smallest.replay === null) return lines;
  const command = layout.pasteable(smallest.replay);
  const hint =
    command === null ? "--verbose prints the command that replays it." : stepLine({ label: "See it", command });
  return [...lines, paint.faint(`      ${hint}`)];
}

/** Returns the lines about known findings, and about earlier failures that now hold. */
export function knownLines(suites: readonly SuiteResult[], layout: Layout): string[] {
  const files = suites.flatMap(({ mended }) => mended);
  const names = joinNames(files, layout.verbose ? files.length : FILES_MAX);
  const fixed = `Earlier failures that now hold: ${names}. Delete these files once the bugs are fixed.`;
  return [...(files.length === 0 ? [] : [layout.paragraph(fixed)]), ...findingLines(suites, layout)];
}

function findingLines(suites: readonly SuiteResult[], layout: Layout): string[] {
  const findings = suites.flatMap(({ knownFindings }) => knownFindings);
  if (layout.verbose)
    return findings.flatMap((finding) => [
      layout.paragraph(`Known finding ${describeFinding(finding)}.`),
      ...(finding.replay === null ? [] : [stepLine({ label: "See it", command: finding.replay }, "    ")]),
    ]);
  const recorded = findings
    .filter(({ record }) => record !== undefined)
    .map((finding) => layout.paragraph(`Known bug, in ${describeOccurrences(finding)}: ${describeBug(finding)}.`));
  const others = findings.filter(({ record }) => record === undefined);
  const count = new Set(others.map(({ id }) => id)).size;
  if (count === 0) return recorded;
  // A title has the terms of one tested system, so an overview of several suites leaves it out.
  const title = count === 1 && suites.length === 1 ? `: ${truncate(others[0]!.title, 200)}` : "";
  const text = `Reproduced ${pluralize(count, "known finding")} (recorded bugs do not fail a test)${title}.`;
  return [...recorded, layout.paragraph(text)];
}

/** Says what a pass does not show, beyond the limits that its verdict line and its list of properties name. */
export function describeUntested({ suites, verdict }: CampaignResult): readonly string[] {
  if (verdict !== "holds") return [];
  const missed = sumBy(suites, (suite) =>
    suite.runs === 0 || suite.verification !== undefined
      ? 0
      : missedSituationsOf(suite).filter((id) => !isRequired(suite, id)).length,
  );
  const unexecuted = unexecutedFunctions(suites).map(({ name }) => name);
  const areModels = suites.length > 0 && suites.every(({ tested }) => tested === "models");
  const beyond = isVerification({ suites }) ? "anything beyond the bounds" : "schedules and faults outside this sample";
  const parts = [
    ...(unexecuted.length > 0 ? [`your change of ${joinNames(unexecuted, 3)}`] : []),
    areModels ? "the real software" : beyond,
    ...(missed > 0 ? [`${pluralize(missed, "rare situation")} that no run reached`] : []),
  ];
  return [`Not tested: ${parts.join("; ")}.`];
}

/** Says why a campaign has ended early, unless a violation or a reason already does. */
export function stopLines(result: CampaignResult, layout: Layout): string[] {
  const { shard, stoppedBy } = result;
  const made = isVerification(result) ? "searches" : "runs";
  return [
    ...(stoppedBy === "interrupt" ? [`Interrupted: this result covers the ${made} made until then.`] : []),
    ...(shard.of > 1 && !layout.verbose
      ? [`This is shard ${shard.index + 1} of ${shard.of}. Add up all shards with seatrial report.`]
      : []),
  ];
}
