import type { ObjectName } from "../../cluster/driver/names.ts";
import type { CheckProblem, Risk } from "../result.ts";

/** A risk before it has its problems and its line. */
export interface RiskDraft {
  readonly risk: Risk;
  /** Higher comes first; see {@link WEIGHTS}. */
  readonly weight: number;
  /** How much it has to do with a problem; 0: nothing. The draft with the highest value gets the problem. */
  readonly explains: (problem: CheckProblem) => number;
}

/** The order of risks. Downtime that ends weighs its seconds, up to `longDowntime`. */
export const WEIGHTS = {
  broken: 9000,
  blocked: 8000,
  endlessDowntime: 7000,
  unsimulated: 6000,
  longDowntime: 5000,
  /** A warning of a rule counts like this many seconds of downtime. */
  finding: 400,
  /** The same, if the harm ends when the pods have started again. */
  restart: 30,
  /** The most for a workload whose Services are only scraped: no client waits for it. */
  metrics: 60,
} as const;

/** The opposite of `displayName`. */
export function parseDisplayName(text: string): ObjectName {
  const [, kind = "", namespace = "", name = text] = /^(\S+) (?:([^/\s]+)\/)?(.*)$/s.exec(text) ?? [];
  return { kind, namespace, name };
}
