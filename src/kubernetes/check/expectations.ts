import type { BlockedOperation, IncidentResult } from "./result.ts";
import type { PeakFigures } from "./worst.ts";

/** The names of the measurements of a service in an incident for which the user can set an upper limit. */
export type LimitedFigure = "outageSeconds" | "failedShare" | "recoveredAfterSeconds";

/** The figures by their keys in `seatrial.expect`. */
export const FIGURE_KEYS: Readonly<Record<string, LimitedFigure>> = {
  outage: "outageSeconds",
  failed: "failedShare",
  recovered: "recoveredAfterSeconds",
};

export const FIGURES: readonly LimitedFigure[] = Object.values(FIGURE_KEYS);

export function keyOfFigure(figure: LimitedFigure): string {
  return Object.keys(FIGURE_KEYS).find((key) => FIGURE_KEYS[key] === figure)!;
}

/**
 * A user's upper limit for a measurement of a service in an incident, such as its outage in seconds. `*` stands for all
 * services or incidents that no other expectation names.
 */
export interface Expectation {
  /** The service as `namespace/name`, such as `shop/web`, or a workload, such as `Deployment shop/worker`. */
  readonly service: string;
  readonly incident: string;
  readonly figure: LimitedFigure;
  /** The highest acceptable value. Infinity accepts any value. */
  readonly most: number;
  /** The source of the expectation: a file and line such as `k8s/seatrial.expect:3`, or a command-line option. */
  readonly from: string;
}

/**
 * Returns the most specific expectation that applies, or null. An expectation that names the service wins over one that
 * names only the incident, and that wins over one that names neither.
 */
export function expectationFor(
  expectations: readonly Expectation[],
  service: string,
  incident: string,
  figure: LimitedFigure,
): Expectation | null {
  let best: Expectation | null = null;
  for (const one of expectations) {
    if (one.figure !== figure || !isAbout(one.service, service) || !isAbout(one.incident, incident)) continue;
    if (best === null || nearness(one) > nearness(best)) best = one;
  }
  return best;
}

/** Returns the limit for a figure of a service or workload, or null. `*` does not stand for workloads. */
export function limitOf(
  expectations: readonly Expectation[],
  peak: PeakFigures,
  figure: LimitedFigure,
): Expectation | null {
  const found = expectationFor(expectations, peak.service, peak.incident, figure);
  return peak.workload !== undefined && found?.service === "*" ? null : found;
}

/**
 * The longest time of failures that still counts as a normal handover between pods. Stopping and starting a pod loses
 * requests for a few seconds, and a load balancer may add some more.
 */
export const HANDOVER_SECONDS = 30;

function isAbout(pattern: string, name: string): boolean {
  return pattern === "*" || pattern === name || (pattern.includes("+") && sortParts(pattern) === sortParts(name));
}

/** The parts of a pair happen at the same time, so their order does not matter to a limit. */
function sortParts(incident: string): string {
  return incident.split("+").sort().join("+");
}

/** Returns the combined incidents, such as `node-drained+rollout`, for which there is a limit. */
export function limitedCombinations(expectations: readonly Expectation[]): readonly string[] {
  const limits = expectations.filter(({ incident, most }) => incident.includes("+") && Number.isFinite(most));
  return [...new Map(limits.map(({ incident }) => [sortParts(incident), incident])).values()];
}

/** Returns the incidents that have a limit of their own, but are not among the given ones. */
export function limitedIncidentsBeyond(
  expectations: readonly Expectation[],
  given: readonly string[],
): readonly string[] {
  const limits = expectations.filter(({ incident, most }) => incident !== "*" && Number.isFinite(most));
  return [...new Set(limits.map(({ incident }) => incident))].filter(
    (one) => !given.some((name) => isAbout(one, name)),
  );
}

function nearness({ service, incident }: Expectation): number {
  return (service === "*" ? 0 : 2) + (incident === "*" ? 0 : 1);
}

/** The name of the fault-free start, where it is handled like an incident. */
export const START = "start";

export const DRAINS: readonly string[] = ["node-drained", "nodes-upgraded"];

/** The planned incidents. Manifests can prepare for everything that happens in them, so no request has to fail. */
export const PLANNED: readonly string[] = [...DRAINS, "pod-killed", "rollout"];

/** Whether an incident is planned, or a pair of planned ones. */
export function isPlanned(incident: string): boolean {
  return incident.split("+").every((part) => PLANNED.includes(part));
}

/** Whether an incident hits nodes, and so may hit a workload and its dependencies alike. */
export function isOfNodes(incident: string): boolean {
  return incident.split("+").some((part) => ![START, "pod-killed", "rollout", "rollout-broken"].includes(part));
}

/**
 * Returns the blocked drains and rollouts that should have completed. The rollout of a broken version is excluded,
 * because it is supposed to stall.
 */
export function blockedIn({ incident, blocked }: IncidentResult): readonly BlockedOperation[] {
  return includesIncident(["rollout-broken"], incident) ? blocked.filter(isDrain) : blocked;
}

/** Returns whether an operation is a drain or a node upgrade, rather than a rollout. */
export function isDrain({ operation }: BlockedOperation): boolean {
  return operation === "drain";
}

/** Returns whether `target`, or either half of it if it is a pair, is the object with this display name. */
export function includesTarget(target: string, name: string): boolean {
  return target.split(", ").includes(name);
}

/** Returns whether `incident`, or either half of it if it is a pair, is in `incidents`. */
export function includesIncident(incidents: readonly string[], incident: string): boolean {
  return incident.split("+").some((part) => incidents.includes(part));
}
