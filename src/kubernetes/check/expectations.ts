import type { BlockedOperation, IncidentResult } from "./result.ts";

/** The figures of a service that can have a limit. */
export type LimitedFigure = "outageSeconds" | "failedShare" | "recoveredAfterSeconds";

/** An upper limit for a figure. `*` stands for all services or incidents that no other expectation names. */
export interface Expectation {
  /** `shop/web` */
  readonly service: string;
  readonly incident: string;
  readonly figure: LimitedFigure;
  /** Infinity: anything is accepted. */
  readonly most: number;
  /** Where it is written: `k8s/seatrial.expect:3`, or an option. */
  readonly from: string;
}

/** The expectation that counts: one for this service before one for this incident, and that before one for the rest. */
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

/** In these, nothing fails that could not have been prepared for, so no request has to fail. */
export const PLANNED: readonly string[] = ["node-drained", "nodes-upgraded", "pod-killed", "rollout"];

/** Whether an incident is planned, or a pair of planned ones. */
export function isPlanned(incident: string): boolean {
  return incident.split("+").every((part) => PLANNED.includes(part));
}

/** The drains and rollouts that should have ended. That a broken version never arrives is as it should be. */
export function blockedIn({ incident, blocked }: IncidentResult): readonly BlockedOperation[] {
  return includesIncident(["rollout-broken"], incident) ? blocked.filter(isDrain) : blocked;
}

/** Whether it is a drain, or an upgrade of a node. */
export function isDrain({ what }: BlockedOperation): boolean {
  return !what.startsWith("rollout");
}

/** Whether one of the incidents is this one, or a pair with it. */
export function includesIncident(incidents: readonly string[], incident: string): boolean {
  return incident.split("+").some((part) => incidents.includes(part));
}
