import { displayName } from "../../cluster/driver/names.ts";
import { type Expectation, expectationFor, type LimitedFigure } from "./expectations.ts";
import type { CheckProblem, CheckResult, IncidentResult } from "./result.ts";
import { type PeakFigures, peaksOf } from "./worst.ts";

/** Differences that come from chance alone, such as the moment of a heartbeat, are not worse. */
const TOLERANCES = { outageSeconds: 10, recoveredAfterSeconds: 10, failedShare: 0.05 };

const FIGURES: readonly LimitedFigure[] = ["outageSeconds", "failedShare", "recoveredAfterSeconds"];

/**
 * Lists objects that do not start or are refused, and figures that are worse than expected.
 *
 * @param expectations without any, and without a baseline, an outage is a figure and not a failure
 * @param baseline an earlier result: only what is worse than there counts
 */
export function problemsIn(
  { loaded, incidents }: Pick<CheckResult, "loaded" | "incidents">,
  expectations: readonly Expectation[],
  baseline: CheckResult | null,
): readonly CheckProblem[] {
  const before = new Set((baseline?.loaded ?? []).map((object) => `${displayName(object)} ${object.state}`));
  const idle = loaded
    .filter(({ state }) => state === "refused" || state === "not started")
    .filter((object) => !before.has(`${displayName(object)} ${object.state}`))
    .map((object) => ({ subject: displayName(object), incident: "", text: `${object.state}: ${object.reason}` }));
  const known = new Map(peaksOf(baseline?.incidents ?? []).map((peak) => [`${peak.service} ${peak.incident}`, peak]));
  const peaks = peaksOf(incidents);
  return [
    ...idle,
    ...(incidents.length === 0 ? [] : unmeasured(expectations, peaks)),
    ...peaks.flatMap((peak) =>
      FIGURES.flatMap((figure) =>
        problemOf(
          peak,
          figure,
          expectationFor(expectations, peak.service, peak.incident, figure),
          baseline === null ? null : (known.get(`${peak.service} ${peak.incident}`)?.[figure] ?? 0),
        ),
      ),
    ),
    ...(baseline === null ? [] : newlyBlocked(incidents, baseline.incidents)),
  ];
}

function problemOf(
  peak: PeakFigures,
  figure: LimitedFigure,
  expected: Expectation | null,
  before: number | null,
): readonly CheckProblem[] {
  // Without an expectation, only an outage that got worse counts.
  const most = expected?.most ?? (before !== null && figure === "outageSeconds" ? 0 : Number.POSITIVE_INFINITY);
  const value = peak[figure];
  if (value <= most || (before !== null && value <= before + TOLERANCES[figure])) return [];
  const limit = expected === null ? "" : `, more than ${amount(figure, most)} (${expected.from})`;
  const earlier = before === null ? "" : `, ${amount(figure, before)} before`;
  const text = `${inWords(figure, value)}${limit}${earlier}`;
  return [{ subject: subjectOf(peak.service), incident: peak.incident, text }];
}

function subjectOf(service: string): string {
  return service.includes(" ") ? service : `Service ${service}`;
}

function inWords(figure: LimitedFigure, value: number): string {
  if (figure === "failedShare") return `${amount(figure, value)} of the requests fail`;
  if (value === Number.POSITIVE_INFINITY) return "requests fail forever";
  return figure === "outageSeconds"
    ? `no answer for ${amount(figure, value)}`
    : `requests fail until ${amount(figure, value)} after the incident`;
}

function amount(figure: LimitedFigure, value: number): string {
  if (figure === "failedShare") return `${Math.round(value * 1000) / 10} %`;
  return value === Number.POSITIVE_INFINITY ? "forever" : `${value} s`;
}

/** An expectation that was never compared with anything must not pass. */
function unmeasured(expectations: readonly Expectation[], peaks: readonly PeakFigures[]): readonly CheckProblem[] {
  const measured = new Set(peaks.map(({ service }) => service));
  const names = new Set(expectations.map(({ service }) => service).filter((name) => name !== "*"));
  return [...names]
    .filter((name) => !measured.has(name))
    .map((name) => ({
      subject: subjectOf(name),
      incident: "",
      text: "not measured, although something is expected of it: it has no figures, because it answers nothing without any fault",
    }));
}

function newlyBlocked(
  incidents: readonly IncidentResult[],
  before: readonly IncidentResult[],
): readonly CheckProblem[] {
  const known = new Set(before.flatMap(({ incident, blocked }) => blocked.map(({ by }) => `${incident} ${by}`)));
  const found = new Map<string, CheckProblem>();
  for (const { incident, blocked } of incidents)
    for (const { what, by, reason } of blocked)
      if (!known.has(`${incident} ${by}`) && !found.has(`${incident} ${by}`))
        found.set(`${incident} ${by}`, { subject: by, incident, text: `blocks the ${what}, not so before: ${reason}` });
  return [...found.values()];
}
