import type { BlockedOperation, IncidentResult } from "./result.ts";

/** The names of the measurements of a service in an incident for which the user can set an upper limit. */
export type LimitedFigure = "outageSeconds" | "failedShare" | "recoveredAfterSeconds";

/**
 * A user's upper limit for a measurement of a service in an incident, such as its outage in seconds. `*` stands for all
 * services or incidents that no other expectation names.
 */
export interface Expectation {
  /** The service as `namespace/name`, such as `shop/web`. */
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

function isAbout(pattern: string, name: string): boolean {
  return pattern === "*" || pattern === name;
}

function nearness({ service, incident }: Expectation): number {
  return (service === "*" ? 0 : 2) + (incident === "*" ? 0 : 1);
}

/** The planned incidents. Manifests can prepare for everything that happens in them, so no request has to fail. */
export const PLANNED: readonly string[] = ["node-drained", "nodes-upgraded", "pod-killed", "rollout"];

/** Whether an incident is planned, or a pair of planned ones. */
export function isPlanned(incident: string): boolean {
  return incident.split("+").every((part) => PLANNED.includes(part));
}

/**
 * Returns the blocked drains and rollouts that should have completed. The rollout of a broken version is excluded,
 * because it is supposed to stall.
 */
export function blockedIn({ incident, blocked }: IncidentResult): readonly BlockedOperation[] {
  return includesIncident(["rollout-broken"], incident) ? blocked.filter(isDrain) : blocked;
}

/** Returns whether a blocked operation is a drain or a node upgrade, rather than a rollout. */
export function isDrain({ what }: BlockedOperation): boolean {
  return !what.startsWith("rollout");
}

/** Returns whether `incident`, or either half of it if it is a pair, is in `incidents`. */
export function includesIncident(incidents: readonly string[], incident: string): boolean {
  return incident.split("+").some((part) => incidents.includes(part));
}
