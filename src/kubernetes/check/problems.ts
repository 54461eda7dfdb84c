import { joinNames } from "../../engine/narration/text.ts";
import { displayName } from "../cluster/driver/names.ts";
import { isWorkloadName } from "./application/statements.ts";
import {
  blockedIn,
  type Expectation,
  expectationFor,
  FIGURES,
  includesIncident,
  isPlanned,
  type LimitedFigure,
  limitOf,
} from "./expectations.ts";
import {
  findingsOf,
  hasGap,
  isKnownTo,
  isSilentService,
  NO_FIGURES,
  noveltyOf,
  originOfIdle,
} from "./report/findings.ts";
import type { Baseline, CheckProblem, CheckResult, Finding, Gate, IncidentResult, ServiceFigures } from "./result.ts";
import {
  allPeaksOf,
  isSilentForever,
  likelyFiguresOf,
  type PeakFigures,
  peaksOf,
  subjectName,
  subjectOf,
} from "./worst.ts";

/**
 * The amount by which each figure may exceed the baseline without counting as worse. Smaller differences can come from
 * chance alone, such as the timing of a heartbeat.
 */
const TOLERANCES = { outageSeconds: 10, recoveredAfterSeconds: 10, failedShare: 0.05 };

type Facts = Pick<CheckResult, "loaded" | "findings" | "incidents">;

/**
 * Lists the problems that fail a check: objects that do not start or are rejected, findings of severity failure, and
 * figures that are worse than expected.
 *
 * @param expectations the limits for figures. Without any, and without a baseline, an outage is only reported and is
 *   not a failure
 * @param baseline an earlier result. If given, only things that are worse than in it count, and so does every new
 *   warning
 * @param added the incidents that ran only because a limit names them. If the baseline lacks one, only limits apply to it
 */
export function problemsIn(
  facts: Facts,
  expectations: readonly Expectation[],
  baseline: Baseline | null,
  added: readonly string[] = [],
): readonly CheckProblem[] {
  const { loaded } = facts;
  const isCompared = ({ incident }: { readonly incident: string }) =>
    !added.includes(incident) || baseline?.incidents.some((one) => one.incident === incident);
  const incidents = facts.incidents.filter((result) => isJudged(result, baseline));
  const before = new Set((baseline?.loaded ?? []).map((object) => `${displayName(object)} ${object.state}`));
  const idle = loaded
    .filter(({ state }) => state === "refused" || state === "not started")
    .filter((object) => !before.has(`${displayName(object)} ${object.state}`))
    .map((object) => ({
      subject: displayName(object),
      incident: "",
      text: `${object.state}: ${object.reason}`,
      origin: originOfIdle(object),
    }));
  const calm = [...idle, ...findingsOf(facts).flatMap((finding) => findingProblem(finding, expectations, baseline))];
  const peaks = allPeaksOf(incidents);
  const known = new Map(allPeaksOf(baseline?.incidents ?? []).map((peak) => [keyOf(peak), peak]));
  const figures = peaks.flatMap((peak) => {
    const earlier = known.get(keyOf(peak));
    const isWorker = peak.workload?.hasNoService === true && baseline !== null && !hasGap(baseline, "workers");
    // Against a baseline that has measured it, a workload without a Service may be down for as long as a Service.
    const limit = (figure: LimitedFigure) =>
      isWorker && figure === "outageSeconds"
        ? expectationFor(expectations, peak.service, peak.incident, figure)
        : limitOf(expectations, peak, figure);
    const judged = FIGURES.filter(
      (figure) => limit(figure) !== null || (isCompared(peak) && (peak.workload === undefined || isWorker)),
    );
    const exceeded = judged.flatMap((figure) =>
      problemOf(peak, figure, limit(figure), baseline === null ? null : (earlier?.[figure] ?? "unmeasured")),
    );
    if (exceeded.length > 0 || earlier === undefined || peak.workload !== undefined || limit("failedShare") !== null)
      return exceeded;
    const text = describeMoreFailures(
      peak.incident,
      figuresBehind(peak, incidents),
      figuresBehind(peak, baseline!.incidents),
      peak.outageSeconds > 0 && limit("outageSeconds") !== null,
    );
    return text === null ? [] : [{ subject: subjectOf(peak.service), incident: peak.incident, text }];
  });
  const silent =
    incidents.length === 0 ? [] : unmeasured(facts, expectations, peaks, peaksOf(baseline?.incidents ?? []));
  return [
    ...calm,
    ...silent.filter(({ subject }) => !calm.some((problem) => problem.subject === subject)),
    ...figures,
    ...(baseline === null ? [] : newlyBlocked(incidents.filter(isCompared), baseline.incidents)),
  ];
}

/** If the baseline could not try the loss of the only control plane node, its figures are no change for the worse. */
function isJudged({ incident }: IncidentResult, baseline: Baseline | null): boolean {
  return (
    baseline === null ||
    !hasGap(baseline, "control-plane-loss") ||
    !includesIncident(["master-lost"], incident) ||
    baseline.incidents.some((one) => one.incident === incident)
  );
}

/** A limit that one run exceeds. */
export interface ExceededLimit extends CheckProblem {
  /** The display names of the workloads at fault. */
  readonly causes: readonly string[];
}

/** Returns the limits that a run exceeds, except those that the baseline did not keep either. */
export function limitsExceededIn(
  result: IncidentResult,
  expectations: readonly Expectation[],
  baseline: Baseline | null,
): readonly ExceededLimit[] {
  if (!isJudged(result, baseline)) return [];
  const earlier = (baseline?.incidents ?? []).filter(({ incident }) => incident === result.incident);
  const known = allPeaksOf(earlier.map((one) => ({ ...one, services: one.services.map(likelyFiguresOf) })));
  return allPeaksOf([result]).flatMap((peak) => {
    const causes = peak.workload ? [peak.service] : (figuresBehind(peak, [result])[0]!.causedBy ?? []).map(displayName);
    // A baseline without a figure for a likely dependency still names it.
    const named =
      baseline !== null && hasGap(baseline, "likely-figures")
        ? figuresBehind(peak, earlier).flatMap((one) => one.perhapsCausedBy ?? [])
        : [];
    if (named.some((one) => causes.includes(displayName(one)))) return [];
    const before = known.find(({ service }) => service === peak.service);
    return FIGURES.flatMap((figure) => {
      const limit = limitOf(expectations, peak, figure);
      return limit === null || (before?.[figure] ?? 0) > limit.most ? [] : problemOf(peak, figure, limit, null);
    }).map((problem) => ({ ...problem, causes }));
  });
}

/** Returns the finite limits of a service or workload in an incident. */
export function limitsFor(
  expectations: readonly Expectation[],
  service: string,
  incident: string,
): readonly Expectation[] {
  return FIGURES.flatMap((figure) => expectationFor(expectations, service, incident, figure) ?? []).filter(
    (limit) => Number.isFinite(limit.most) && !(isWorkloadName(service) && limit.service === "*"),
  );
}

/**
 * Returns the names of the measured services and workloads for which the user has set a finite limit, such as a maximum
 * outage, and the names of the incidents in which they have one.
 */
export function limitsInEffect(
  incidents: readonly IncidentResult[],
  expectations: readonly Expectation[],
): Pick<Gate, "limited" | "limitedIn"> {
  const peaks = allPeaksOf(incidents).filter((one) => limitsFor(expectations, one.service, one.incident).length > 0);
  const distinct = (field: "service" | "incident") => [...new Set(peaks.map((one) => one[field]))];
  return { limited: distinct("service"), limitedIn: distinct("incident") };
}

function keyOf({ service, incident }: Pick<PeakFigures, "service" | "incident">): string {
  return `${service} ${incident}`;
}

function findingProblem(
  finding: Finding,
  expectations: readonly Expectation[],
  baseline: Baseline | null,
): readonly CheckProblem[] {
  if (finding.severity === "note" || (baseline !== null && isKnownTo(baseline, finding))) return [];
  const { id, key, field, text } = finding;
  const origin = { id, ...(key === undefined ? {} : { key }), ...(field === undefined ? {} : { field }) };
  const failure = { subject: displayName(finding), incident: "", text, origin };
  if (finding.severity === "failure") return [failure];
  const problem = (violation: string) => [{ ...failure, text: `${text}; ${violation}`, violation }];
  if (baseline !== null) return noveltyOf(finding, baseline) === "new" ? problem("not so in the baseline") : [];
  const service = `${finding.namespace}/${finding.name}`;
  // A Service that never answers exceeds every limit that applies to it.
  const limit = expectations.find(
    (one) => Number.isFinite(one.most) && expectationFor(expectations, service, one.incident, one.figure) === one,
  );
  return isSilentService(finding) && limit !== undefined ? problem(`it has a limit (${limit.from})`) : [];
}

/**
 * Returns a problem if a figure is worse than its expectation or the baseline allows.
 *
 * @param before the figure in the baseline, or null if there is no baseline
 */
function problemOf(
  peak: PeakFigures,
  figure: LimitedFigure,
  expected: Expectation | null,
  before: number | "unmeasured" | null,
): readonly CheckProblem[] {
  // Without an expectation, only an outage that got worse counts.
  const most = expected?.most ?? (before !== null && figure === "outageSeconds" ? 0 : Number.POSITIVE_INFINITY);
  const value = peak[figure];
  const level = before === "unmeasured" ? 0 : before;
  // The tolerance never excuses a limit that the baseline kept.
  const isAsBefore = level !== null && value <= level + TOLERANCES[figure] && (expected === null || level > most);
  if (value <= most || isAsBefore) return [];
  const limit = expected === null ? "" : `, more than ${amount(figure, most)} (${expected.from})`;
  const earlier =
    before === null ? "" : before === "unmeasured" ? ", not measured before" : `, ${amount(figure, before)} before`;
  const text = `${(peak.workload === undefined ? inWords : podsInWords)(figure, value)}${limit}${earlier}`;
  return [{ subject: subjectOf(peak.service), incident: peak.incident, text }];
}

/** Returns the figures of a peak's service for each target of its incident, including the equivalent targets. */
function figuresBehind(peak: PeakFigures, incidents: readonly IncidentResult[]): readonly ServiceFigures[] {
  return incidents
    .filter(({ incident }) => incident === peak.incident)
    .flatMap(({ target, equalTargets = [], services }) => [target, ...equalTargets].flatMap(() => services))
    .filter((one) => subjectName(one) === peak.service);
}

/** Returns an upper bound of `lostSeconds`, for a comparison with a baseline that has not measured it. */
function estimateLostSeconds(figures: ServiceFigures): number {
  const { failedShare, failedShareMax = failedShare, recoveredAfterSeconds, failingSeconds } = figures;
  return (failingSeconds ?? recoveredAfterSeconds ?? 0) * failedShareMax;
}

function failsForever({ recoveredAfterSeconds }: ServiceFigures): boolean {
  return recoveredAfterSeconds === null;
}

/** Returns the largest share of requests that fails forever after any of the targets. */
function lastingShareOf(targets: readonly ServiceFigures[]): number {
  return Math.max(0, ...targets.filter(failsForever).map(({ failedShareAtEnd = 1 }) => failedShareAtEnd));
}

/**
 * Describes how a service loses more requests in an incident than in the baseline, or returns null if it does not. A
 * planned incident that lost no requests must still lose none. In other cases, the loss must not grow by more than
 * chance explains.
 *
 * @param targets the service's figures for each target of the incident. `earlier` has those of the baseline
 * @param isDowntimeAccepted whether the service has downtime that a limit accepts. The growth of that downtime is then
 *   left out
 */
function describeMoreFailures(
  incident: string,
  targets: readonly ServiceFigures[],
  earlier: readonly ServiceFigures[],
  isDowntimeAccepted: boolean,
): string | null {
  const lasting = lastingShareOf(targets.filter((one) => !isDowntimeAccepted || !isSilentForever(one)));
  const lastingBefore = lastingShareOf(earlier);
  if (lasting > 0 && lastingBefore === 0) return "requests fail forever, not so before";
  if (lasting > lastingBefore + TOLERANCES.failedShare)
    return `${amount("failedShare", lasting)} of the requests fail forever, ${amount("failedShare", lastingBefore)} before`;

  // An estimate is compared with an estimate, unless accepted downtime would make every partial failure count in full.
  const isMeasured = isDowntimeAccepted || earlier.every(({ lostSeconds }) => lostSeconds !== undefined);
  // The share that fails forever is left out, because the traffic that it loses depends on the length of the run.
  const lossOf = (one: ServiceFigures, acceptedShare = 0) => {
    const share = lastingBefore === 0 ? 0 : Math.max(acceptedShare, lastingShareOf([one]));
    const all = (isMeasured ? one.lostSeconds : undefined) ?? estimateLostSeconds(one);
    return { lost: Math.max(0, all - share * (one.failingSeconds ?? 0)), outage: (1 - share) * one.outageSeconds };
  };
  // Pods move between targets. So after an improvement, any target may be the one whose requests failed forever.
  const isImproved =
    lastingShareOf(targets) < lastingBefore ||
    targets.filter(failsForever).length < earlier.filter(failsForever).length;
  const losses = targets.map((one) => lossOf(one, isImproved ? lastingBefore : 0));
  const outageBefore = Math.max(...earlier.map((one) => lossOf(one).outage));
  const acceptedOf = (outage: number) => (isDowntimeAccepted ? Math.max(0, outage - outageBefore) : 0);
  const lost = Math.max(...losses.map((one) => one.lost - acceptedOf(one.outage)));
  const before = Math.max(...earlier.map((one) => lossOf(one).lost));
  const hadNoFailures = before === 0 && lastingBefore === 0;
  // Downtime often begins and ends with a moment in which only some requests fail.
  const isNew = hadNoFailures && lost > 0 && isPlanned(incident) && !isDowntimeAccepted;
  if (!isNew && lost <= 1.5 * before + TOLERANCES.outageSeconds) return null;
  const rounded = (seconds: number) => amount("outageSeconds", Math.round(seconds));
  const text = hadNoFailures
    ? "requests fail, and none did before"
    : `as many requests fail as in ${rounded(lost)} without any answer, ${rounded(before)} before`;
  const apart = [
    ...(lastingBefore > 0 ? ["the share that failed forever before"] : []),
    ...(losses.some(({ outage }) => acceptedOf(outage) > 0) ? ["new downtime that its limit accepts"] : []),
  ];
  return apart.length === 0 ? text : `apart from ${joinNames(apart)}, ${text}`;
}

function inWords(figure: LimitedFigure, value: number): string {
  if (figure === "failedShare")
    return `on average, ${amount(figure, value)} fail from the first failed request to the last`;
  if (value === Number.POSITIVE_INFINITY) return "requests fail forever";
  return figure === "outageSeconds"
    ? `no answer for ${amount(figure, value)}`
    : `requests fail until ${amount(figure, value)} after the incident`;
}

function podsInWords(figure: LimitedFigure, value: number): string {
  const time = amount(figure, value);
  if (figure === "outageSeconds") return `no ready pod ${Number.isFinite(value) ? "for " : ""}${time}`;
  return `too few pods ${Number.isFinite(value) ? `until ${time} after the incident` : time}`;
}

function amount(figure: LimitedFigure, value: number): string {
  if (figure === "failedShare")
    return value === Number.MIN_VALUE ? "less than 0.1 %" : `${Math.round(value * 1000) / 10} %`;
  return value === Number.POSITIVE_INFINITY ? "forever" : `${value} s`;
}

/**
 * Returns a problem for each service that has no figures although it has an expectation, or although the baseline
 * measured it.
 */
function unmeasured(
  { loaded }: Facts,
  expectations: readonly Expectation[],
  peaks: readonly PeakFigures[],
  earlier: readonly PeakFigures[],
): readonly CheckProblem[] {
  const measured = new Set(peaks.map(({ service }) => service));
  const present = new Set(loaded.map(displayName));
  const expected = new Set(
    expectations.flatMap(({ service, most }) => (service !== "*" && Number.isFinite(most) ? service : [])),
  );
  const answered = earlier.map(({ service }) => service).filter((name) => present.has(subjectOf(name)));
  return [...new Set([...expected, ...answered])]
    .filter((name) => !measured.has(name))
    .map((name) => ({
      subject: subjectOf(name),
      incident: "",
      origin: { id: NO_FIGURES },
      text: `not measured, although ${expected.has(name) ? "something is expected of it" : "it answered in the baseline"}: it has no figures, because ${isWorkloadName(name) ? "it does not run" : "it answers nothing"} without any fault`,
    }));
}

function newlyBlocked(
  incidents: readonly IncidentResult[],
  before: readonly IncidentResult[],
): readonly CheckProblem[] {
  const known = new Set(before.flatMap(({ incident, blocked }) => blocked.map(({ by }) => `${incident} ${by}`)));
  const found = new Map<string, CheckProblem>();
  for (const result of incidents) {
    const { incident } = result;
    const earlier = before.some((one) => one.incident === incident) ? "not so before" : "not tried before";
    for (const { what, by, reason } of blockedIn(result))
      if (!known.has(`${incident} ${by}`))
        found.getOrInsert(`${incident} ${by}`, {
          subject: by,
          incident,
          text: `blocks the ${what}, ${earlier}: ${reason}`,
        });
  }
  return [...found.values()];
}
