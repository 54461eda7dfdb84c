import type { ObjectName } from "../../cluster/driver/names.ts";
import type { Advice, AwaitedResource, ChangeKind, CheckProblem, Risk } from "../result.ts";

/** A risk under construction, before its problems and its source line have been attached. */
export interface RiskDraft {
  readonly risk: Risk;
  /** The advice for the risk. If omitted, the risk has only its `fix`, which cannot be simulated. */
  readonly remedies?: readonly Remedy[];
  /**
   * Why the risk is unconfirmed, and how to confirm it. Undefined if the simulation has shown the harm, and that harm
   * does not depend on an assumed timing or client.
   */
  readonly doubt?: string | undefined;
  /** The weight by which risks are sorted, highest first. See {@link WEIGHTS}. */
  readonly weight: number;
  /** The number of other Services, Ingresses, routes and workloads that are affected. A possible one counts half. */
  readonly dependants?: number;
  readonly waitsFor?: AwaitedResource | undefined;
  /**
   * Scores how well this risk explains a problem, with 0 for not at all. The problem is attached to the draft with the
   * highest score.
   */
  readonly explains: (problem: CheckProblem) => number;
}

/** A piece of advice before its simulation. */
export interface Remedy extends Pick<Advice, "text" | "condition" | "reason" | "caveats"> {
  /** The experiment that shows whether the advice helps. Omitted if it cannot be simulated. */
  readonly test?: RemedyTest;
}

export interface RemedyTest {
  /** The display name of the workload that the advice is for. */
  readonly workload: string;
  /**
   * The kinds of patch that carry out the advice, the essential one first. `release-nodes` is no patch: an operator
   * taints the lost nodes during the incident.
   */
  readonly changes: readonly ChangeKind[] | "release-nodes";
  /** The experiment behind the risk. For `packed` and `evicted`, the test chooses its own. */
  readonly incident: string;
  readonly target: string;
  /**
   * The problem that the advice has to reduce: failed requests, a blocked drain or rollout, or the downtime when the
   * workload's pods are packed onto one node, which then fails (`packed`) or is drained (`evicted`).
   */
  readonly problem:
    | { readonly kind: "failures"; readonly seconds: number; readonly share: number; readonly service: string }
    | { readonly kind: "blocked"; readonly by: string }
    | { readonly kind: "packed" }
    | { readonly kind: "evicted" };
}

/** The result of a remedy's test. */
export type RemedyOutcome = Pick<Advice, "outcome" | "effect">;

/**
 * The weights by which risks are sorted. Downtime that ends has its duration in seconds as its weight, up to
 * `longDowntime`.
 */
export const WEIGHTS = {
  noPods: 9001,
  broken: 9000,
  blocked: 8000,
  endlessDowntime: 7000,
  /** The weight of downtime that lasts until somebody rolls a broken version back. */
  untilRollback: 6900,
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
  /** The weight of the worst placement of a workload without a Service. Outages in the actual placement come first. */
  workerPlacement: 30,
  /** The weight of a broken object that nothing uses, or of a harm that is only a guess. */
  doubtful: 0,
} as const;

/** Two losses count as equally long if they differ by at most this share, or by at most this many seconds. */
const TIE_SHARE = 0.1;
const TIE_SECONDS = 5;

/** Whether a duration or weight is at most slightly below `longest`. */
export function isAboutAsLong(seconds: number, longest: number): boolean {
  return seconds >= Math.min((1 - TIE_SHARE) * longest, longest - TIE_SECONDS);
}

/** Parses a name such as `Deployment shop/web`. This is the inverse of `displayName`. */
export function parseDisplayName(text: string): ObjectName {
  const [, kind = "", namespace = "", name = text] = /^(\S+) (?:([^/\s]+)\/)?(.*)$/s.exec(text) ?? [];
  return { kind, namespace, name };
}
