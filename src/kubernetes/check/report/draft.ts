import type { ObjectName } from "../../cluster/driver/names.ts";
import type { CheckProblem, Risk } from "../result.ts";

/** A risk under construction, before its problems and its source line have been attached. */
export interface RiskDraft {
  readonly risk: Risk;
  /** The weight by which risks are sorted, highest first. See {@link WEIGHTS}. */
  readonly weight: number;
  /**
   * Scores how well this risk explains a problem, with 0 for not at all. The problem is attached to the draft with the
   * highest score.
   */
  readonly explains: (problem: CheckProblem) => number;
}

/**
 * The weights by which risks are sorted. Downtime that ends has its duration in seconds as its weight, up to
 * `longDowntime`.
 */
export const WEIGHTS = {
  broken: 9000,
  blocked: 8000,
  endlessDowntime: 7000,
  unsimulated: 6000,
  longDowntime: 5000,
  /**
   * The sort weight of a risk that comes from a warning about the manifests. It ranks like this many seconds of
   * downtime.
   */
  finding: 400,
  /**
   * The sort weight of a risk that comes from a warning whose harm ends once the pods have restarted. It ranks like
   * this many seconds of downtime.
   */
  restart: 30,
  /** The highest weight for a workload whose Services are only scraped for metrics, because no client waits for it. */
  metrics: 60,
} as const;

/** Parses a name such as `Deployment shop/web`. This is the inverse of `displayName`. */
export function parseDisplayName(text: string): ObjectName {
  const [, kind = "", namespace = "", name = text] = /^(\S+) (?:([^/\s]+)\/)?(.*)$/s.exec(text) ?? [];
  return { kind, namespace, name };
}
