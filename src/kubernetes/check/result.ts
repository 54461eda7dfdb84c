import type { Json, KubeObject } from "../../../models/machinery/kinds/index.ts";
import type { CheckFinding, ObjectName } from "../cluster/driver/names.ts";
import type { StatusHistory } from "../cluster/driver/status-history.ts";

/** The result of `seatrial check`. `--json` writes it as it is. */
export interface CheckResult {
  /** `unknown`: nothing could be simulated, or the baseline cannot tell whether a finding is new. */
  readonly verdict: "holds" | "violated" | "unknown";
  readonly loaded: readonly LoadedObject[];
  readonly findings: readonly Finding[];
  readonly guesses?: readonly Guess[];
  readonly incidents: readonly IncidentResult[];
  readonly skipped?: readonly SkippedIncident[];
  /** For a later `--baseline`: the values that the API lets nobody change, by object and field. */
  readonly immutableFields?: Readonly<Record<string, Readonly<Record<string, Json>>>>;
  /** Why the verdict is `violated`. */
  readonly problems?: readonly CheckProblem[];
  /** Everything above as one list, the worst first. All reports show this list. */
  readonly risks?: readonly Risk[];
  readonly gate?: Gate;
  /** With `--fix`: what keeps the services up. */
  readonly fix?: Fix;
}

/** A line of the user's files. */
export interface SourceLocation {
  readonly file: string;
  /** Lines count from 1. Left out: only the file is known, as for the template of a chart. */
  readonly line?: number;
}

/**
 * `failure`: it does not work, and the command fails. `warning`: a risk, which fails the command only if a baseline
 * lacks it. `note`: what the check took for granted or left out, which never fails it.
 */
export type Severity = "failure" | "warning" | "note";

/** What a rule says about an object. `id` names the rule, and `text` continues a sentence that begins with the object. */
export interface Finding extends CheckFinding, Partial<SourceLocation> {
  /** Left out in results of release 366bd7d. */
  readonly severity?: Severity;
  /** Such as `spec.ports[0].targetPort`. */
  readonly field?: string;
  /** Tells apart the findings of one rule about one object, such as the name of a port. It has no figure or index. */
  readonly key?: string;
  /** What to change, as an imperative. */
  readonly fix?: string;
}

/** One cause, with all that follows from it. Its severity is `failure` exactly if it fails the command. */
export interface Risk extends Finding {
  readonly severity: Severity;
  /** Why it happens, if `text` does not say so. */
  readonly cause?: string;
  readonly incidents?: readonly string[];
  /** `Service shop/web` */
  readonly services?: readonly string[];
  /** The longest time in which requests fail; null: forever. */
  readonly seconds?: number | null;
  /** How it differs from the limits or the baseline. */
  readonly violations?: readonly string[];
}

/** What the verdict was compared with. */
export interface Gate {
  /** The measured services that have a limit, such as `shop/web`. */
  readonly limited: readonly string[];
  readonly hasBaseline: boolean;
  /** The questions that the baseline cannot answer, because an earlier release wrote it. */
  readonly unknownToBaseline: readonly string[];
  /** Why the verdict is `unknown`. */
  readonly undecided?: string;
}

/** What the check inferred about a program, and used for its figures. */
export interface Guess extends ObjectName, Partial<SourceLocation> {
  /** Continues a sentence that begins with the object: `needs Service shop/db`. */
  readonly assumed: string;
  /** `env DB_HOST` */
  readonly evidence: string;
  /** The field that holds the evidence. */
  readonly field?: string;
  /** What to write into `seatrial.expect` if the guess is wrong. */
  readonly override: string;
}

/** An incident that has no target in this cluster. */
export interface SkippedIncident {
  readonly incident: string;
  readonly reason: string;
  /** Whether `--incidents` names it. */
  readonly isAskedFor: boolean;
}

/** Something that does not start, is refused, or is worse than expected. */
export interface CheckProblem {
  /** `Service shop/web` */
  readonly subject: string;
  /** Empty for what is wrong without any fault. */
  readonly incident: string;
  readonly text: string;
}

/** Changes that were run through the same incidents. */
export interface Fix {
  /** Strategic merge patches, one for each object. */
  readonly patches: readonly KubeObject[];
  readonly resources: readonly KubeObject[];
  readonly workloads: readonly FixedWorkload[];
  /** The results with all changes, for the targets that affect a changed workload. */
  readonly incidents: readonly IncidentResult[];
  /** Whether each change is needed. If not, the time was up before all were tried without it. */
  readonly isSmallest: boolean;
}

export interface FixedWorkload extends ObjectName {
  /** Empty: nothing that was tried helps. */
  readonly changes: readonly string[];
  /** Warnings to read before applying the changes. */
  readonly cautions: readonly string[];
  /** Drains and rollouts that end only with the changes. */
  readonly unblocked: readonly string[];
  /** The shortfalls that remain. */
  readonly left: readonly string[];
  /** Changes that were not tried, and why. */
  readonly leftOut: string;
}

export interface LoadedObject extends ObjectName {
  readonly state: "running" | "not started" | "refused" | "not simulated";
  /** In the words of the API, the scheduler or the kubelet; empty if there is nothing to say. */
  readonly reason: string;
  /** The field that the reason is about. */
  readonly field?: string;
  /** Only for what is not simulated: in a real cluster it has pods, so the figures are incomplete. */
  readonly hasPods?: boolean;
}

/** The effect of one incident on services and workloads. Times are in seconds from its beginning. */
export interface IncidentResult {
  readonly incident: string;
  readonly target: string;
  /** Targets of which the same is true, as far as these manifests are concerned. Only `target` was tried. */
  readonly equalTargets: readonly string[];
  readonly services: readonly ServiceFigures[];
  readonly workloads: readonly WorkloadFigures[];
  readonly blocked: readonly BlockedOperation[];
  readonly timeline: readonly TimelineEntry[];
  /** Only for pages. */
  readonly film?: StatusHistory;
}

export interface ServiceFigures {
  /** Left out: a Service. An Ingress or a route has the figures of its worst backend. */
  readonly kind?: string;
  readonly namespace: string;
  readonly name: string;
  /** The time in which no request was answered. */
  readonly outageSeconds: number;
  /** The least, where it depends on when the last heartbeat of a node came. */
  readonly outageSecondsMin?: number;
  /** The share of failed requests from the first failure to the last. */
  readonly failedShare: number;
  /** The time in which some requests failed, or all. */
  readonly failingSeconds?: number;
  /** The same without the requests that a load balancer sent to a node that was down. Left out: no less. */
  readonly podFailingSeconds?: number;
  /** The largest share of requests that failed at the same time. */
  readonly failedShareMax?: number;
  /** The share of requests that still failed when the run ended. */
  readonly failedShareAtEnd?: number;
  /** When requests failed for the last time; null: they still did when the run ended. */
  readonly recoveredAfterSeconds: number | null;
  readonly recoveredAfterSecondsMin?: number | null;
  /** The workloads whose missing pods made requests fail, the worst first: its own, or those that it depends on. */
  readonly causedBy?: readonly ObjectName[];
}

export interface WorkloadFigures extends ObjectName {
  readonly wanted: number;
  readonly readyMin: number;
  readonly belowWantedSeconds: number;
  /** When it had all its pods again; null: it had not when the run ended. */
  readonly recoveredAfterSeconds: number | null;
  readonly recoveredAfterSecondsMin?: number | null;
  /** The field that decides what the incident does to its pods or its requests; empty if it does nothing. */
  readonly decidedBy: string;
  /** What to change about that field, as an imperative. */
  readonly remedy?: string;
}

export interface BlockedOperation {
  readonly what: string;
  readonly by: string;
  readonly reason: string;
}

export interface TimelineEntry {
  readonly atSeconds: number;
  readonly what: string;
}
