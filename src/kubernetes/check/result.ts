import type { Json, KubeObject } from "../../../models/machinery/kinds/index.ts";
import type { ObligationId } from "../../engine/checkers/obligations.ts";
import type { BaselineGap } from "../../engine/formats/check-result.ts";
import type { CheckFinding, ObjectName } from "../cluster/driver/names.ts";
import type { StatusHistory } from "../cluster/driver/status-history.ts";

/** The result of `seatrial check`. `--json` writes it as it is. */
export interface CheckResult {
  /** The version of the format. */
  readonly format: number;
  /**
   * The verdict of the check. If it is `unknown`, `gate` says why.
   */
  readonly verdict: "holds" | "violated" | "unknown";
  readonly loaded: readonly LoadedObject[];
  readonly findings: readonly Finding[];
  readonly guesses: readonly Guess[];
  readonly incidents: readonly IncidentResult[];
  readonly skipped: readonly SkippedIncident[];
  /** The files that were left out because they look like Helm values. */
  readonly skippedFiles?: readonly string[];
  /**
   * The values of the fields that the API server does not allow to change, by object and field. A later run with
   * `--baseline` compares against them.
   */
  readonly immutableFields: Readonly<Record<string, Readonly<Record<string, Json>>>>;
  /** Why the verdict is `violated`. */
  readonly problems: readonly CheckProblem[];
  /**
   * All findings, problems and downtime merged into one list of risks, the worst first, with unconfirmed warnings
   * after the other warnings. Every report format shows this list.
   */
  readonly risks: readonly Risk[];
  readonly gate: Gate;
  /** The measured services whose figures assume that they answer, although a warning says otherwise. Absent if there are none. */
  readonly doubtedServices?: readonly DoubtedService[];
  /** The changes that keep the services up. Present only with `--fix`. */
  readonly fix?: Fix;
}

/** An earlier result, with which a check is compared. Only a migration sets `gaps` and `rules`. */
export interface Baseline extends Pick<CheckResult, "loaded" | "findings" | "incidents"> {
  /** Absent if it has the gap `manifests`. */
  readonly immutableFields?: CheckResult["immutableFields"];
  readonly gaps?: readonly BaselineGap[];
  /** The ids of the only rules that it has applied. Absent if it has applied all. */
  readonly rules?: readonly string[];
}

/** A service whose requests may fail even without a fault, which its figures do not show. */
export interface DoubtedService {
  /** The name of its row in the downtime table, such as `shop/web` or `Ingress shop/web`. */
  readonly service: string;
  /** The ids of the rules that warn of this. */
  readonly rules: readonly string[];
}

/** A line of the user's files. */
export interface SourceLocation {
  readonly file: string;
  /** The line number, counting from 1. Omitted if only the file is known, as for the template of a chart. */
  readonly line?: number;
}

/**
 * The severity of a finding or risk. A `failure` means that something does not work, and fails the command. A `warning`
 * is a risk, and fails the command only if there is a baseline that lacks it. A `note` records something that the check
 * assumed or left out, and never fails the command.
 */
export type Severity = "failure" | "warning" | "note";

/**
 * A rule's finding about an object. `id` names the rule, and `text` continues a sentence that begins with the object's
 * name.
 */
export interface Finding extends CheckFinding, Partial<SourceLocation> {
  readonly severity: Severity;
  /** The path of the field that the finding is about, such as `spec.ports[0].targetPort`. */
  readonly field?: string;
  /**
   * Distinguishes several findings of one rule about one object, for example by the name of a port. It contains no
   * measured figure or array index.
   */
  readonly key?: string;
  /** The suggested change, phrased as an imperative. */
  readonly fix?: string;
  /** Set if nothing in the manifests uses the object, so that it is probably left over. */
  readonly isUnused?: true;
  /** Set if the harm depends on behaviour of the program for which the manifests have no evidence. */
  readonly isGuessed?: true;
  /** Set if the finding only exists because some objects lack this namespace. Such findings form one risk. */
  readonly missingNamespace?: string;
  /** For a webhook with a single workload behind it: the display name of that workload. */
  readonly servedBy?: string;
  /** For a finding about the worst placement: the downtime in that placement, or null if it lasts forever. */
  readonly placementSeconds?: number | null;
  /** The incidents that the finding can make worse. The default is all of them. */
  readonly concerns?: readonly string[];
  /**
   * Whether the figures include the finding's effect. With `no`, which is the default, a limit that it concerns is
   * undecided. With `separately`, further runs measure the effect, and the limits must hold in them too.
   */
  readonly inFigures?: "yes" | "no" | "separately";
}

/**
 * A single cause of trouble, together with all of its consequences. Its severity is `failure` if and only if it fails
 * the command.
 */
export interface Risk extends Finding {
  /**
   * Set if the harm was not measured, or only under an assumption about the program: says which, and how to confirm it.
   * Reports list such a warning as an observation. A failure can have it too, because it does not affect the verdict.
   */
  readonly unconfirmed?: string;
  /** Why it happens, if `text` does not say so. */
  readonly cause?: string;
  readonly incidents?: readonly string[];
  /** The display names of the affected services, such as `Service shop/web`. */
  readonly services?: readonly string[];
  /** How long requests fail or the workload has no ready pod in the first of `incidents`. Null means forever. */
  readonly seconds?: number | null;
  /** Descriptions of the ways in which this risk exceeds the limits or is worse than the baseline. */
  readonly violations?: readonly string[];
  /**
   * The parts of the advice, each with the result of its simulation. `fix` joins those that are not `no-help`. Omitted
   * for a finding whose `fix` cannot be simulated.
   */
  readonly advice?: readonly Advice[];
}

/** One piece of advice for a risk. */
export interface Advice {
  /** The suggested change, phrased as an imperative. */
  readonly text: string;
  /** What must be true of the program for the change to be safe, if the manifests do not show it. */
  readonly condition?: string;
  /** The evidence from the manifests that calls for this advice rather than the usual one. */
  readonly reason?: string;
  /** The harm that the change leaves or brings, and that its `effect` does not show. Each entry is a clause. */
  readonly caveats?: readonly string[];
  readonly outcome: "helps" | "no-help" | "not-simulated";
  /** The result of the simulation. Omitted if there was none. */
  readonly effect?: AdviceEffect;
}

/** The failures that a workload still causes when an incident is repeated with the advice applied. */
export interface AdviceEffect {
  readonly incident: string;
  /** For advice against downtime: the display name of the service or workload whose figures these are. */
  readonly subject?: string;
  /** The longest time for which requests still fail, or null if they fail forever. */
  readonly seconds: number | null;
  /** The share of requests that fail during that time. It is 1 for downtime. */
  readonly failedShare: number;
  /** Why requests still fail. */
  readonly cause?: string;
  /** Whether a drain or rollout ends that was blocked without the advice. */
  readonly isUnblocked?: true;
  /** Why the changed manifests are no use: their pods do not start, or a drain or rollout is blocked. */
  readonly obstacle?: string;
  /** The workload's dependencies that go down in this incident. The advice and its figures do not cover them. */
  readonly otherCauses?: readonly ObjectName[];
  /** The same for the dependencies that are only weak guesses. */
  readonly possibleCauses?: readonly ObjectName[];
}

/** The kinds of change to manifests that `check` can write as a patch. */
export type ChangeKind =
  "replicas" | "spread" | "budget" | "strategy" | "readiness" | "preStop" | "toleration" | "deadline";

/** The limits and the baseline against which the verdict was decided. */
export interface Gate {
  /** The measured services and workloads that have a limit, such as `shop/web` or `Deployment shop/worker`. */
  readonly limited: readonly string[];
  /** The incidents that were run, and in which one of those has a limit. */
  readonly limitedIn: readonly string[];
  /** The incidents that have limits, but that `--incidents` leaves out. Absent if there are none. */
  readonly unselected?: readonly string[];
  readonly hasBaseline: boolean;
  /**
   * The comparisons that could not be made because the baseline has gaps. Each is a clause for
   * the report, such as `whether the warnings about … are new`.
   */
  readonly unknownToBaseline: readonly string[];
  /** Why the verdict is `unknown`. */
  readonly undecided?: string;
  /** Everything that keeps the verdict from being `holds`, if it is `unknown`. */
  readonly unmet?: readonly UnmetCondition[];
}

/** Something that a pass needs, and that the check lacks. */
export interface UnmetCondition {
  /** The id of the obligation, such as `limit/certain`. */
  readonly id: ObligationId;
  readonly reason: string;
  /** The line for `seatrial.expect` that states what the figures assume, and so removes this reason. */
  readonly statement?: string;
  /** The fact that `statement` asserts, in words. The line should be added only if this is true. */
  readonly claim?: string;
  /** For a guess: the line that states its other reading, with which the limit is exceeded as `reason` says. */
  readonly alternative?: string;
}

/** A guess that the check made about a program, and used to compute its figures. */
export interface Guess extends ObjectName, Partial<SourceLocation> {
  /** The guess, as the rest of a sentence that begins with the object's name: `needs Service shop/db`. */
  readonly assumed: string;
  /** The evidence for the guess, such as `env DB_HOST`. */
  readonly evidence: string;
  /** The field that holds the evidence. */
  readonly field?: string;
  /** The statement to write in `seatrial.expect` if the guess is wrong. */
  readonly override: string;
  /** For a dependency on one Service while the program runs: that Service, such as `shop/db`. */
  readonly service?: string;
  /** Set for a possible dependency that the figures leave out, because the evidence for it is weak. */
  readonly isWeak?: true;
}

/** An incident that has no target in this cluster. */
export interface SkippedIncident {
  readonly incident: string;
  readonly reason: string;
  /** Whether the user named this incident in `--incidents`, or in a limit. */
  readonly isAskedFor: boolean;
}

/**
 * A reason why the check fails: an object that does not start or is rejected, or a figure that is worse than expected.
 */
export interface CheckProblem {
  /** The display name of the affected object, such as `Service shop/web`. */
  readonly subject: string;
  /** The incident in which the problem occurs. Empty if it occurs without any fault. */
  readonly incident: string;
  readonly text: string;
  /** Identifies the finding or risk behind a problem that needs no incident. */
  readonly origin?: Pick<Finding, "id" | "key" | "field">;
  /** Why a warning fails the check, such as `not so in the baseline`. `text` includes it. */
  readonly violation?: string;
}

/** The changes that `--fix` proposes, verified by running them through the same incidents. */
export interface Fix {
  /** Strategic merge patches, one for each object. */
  readonly patches: readonly KubeObject[];
  readonly resources: readonly KubeObject[];
  readonly workloads: readonly FixedWorkload[];
  /** The results with all changes, for the targets that affect a changed workload. */
  readonly incidents: readonly IncidentResult[];
  /**
   * Whether each change has been shown to be necessary. False if time ran out before the search had tried removing
   * every change.
   */
  readonly isSmallest: boolean;
}

export interface FixedWorkload extends ObjectName {
  /** Descriptions of the changes to this workload. Empty if none of the changes that were tried helps. */
  readonly changes: readonly string[];
  /** Warnings to read before applying the changes. */
  readonly cautions: readonly string[];
  /** The drains and rollouts that were blocked, and that complete with the changes. */
  readonly unblocked: readonly string[];
  /**
   * Descriptions of the problems, such as downtime or a blocked drain, that remain for this workload even with the
   * changes.
   */
  readonly left: readonly string[];
  /** The incidents in which those problems remain. */
  readonly incidentsLeft: readonly string[];
  /** Changes that were not tried, and why. */
  readonly leftOut: string;
}

export interface LoadedObject extends ObjectName {
  readonly state: "running" | "not started" | "refused" | "not simulated";
  /**
   * The reason for the object's state, in the words of the API server, the scheduler or the kubelet. Empty if there is
   * none.
   */
  readonly reason: string;
  /** The field that the reason is about. */
  readonly field?: string;
  /**
   * Whether an object that is not simulated would have pods in a real cluster, in which case the figures are
   * incomplete. Absent for simulated objects.
   */
  readonly hasPods?: boolean;
  readonly waitsFor?: AwaitedResource;
}

/** The resource without which a pod cannot start: a node that accepts it, or a disk that another node has. */
export type AwaitedResource = "node" | "disk";

/** The effect of one incident on services and workloads. Times are in seconds from its beginning. */
export interface IncidentResult {
  readonly incident: string;
  readonly target: string;
  /** The other targets that are equivalent to `target` for these manifests. Only `target` was actually run. */
  readonly equalTargets: readonly string[];
  readonly services: readonly ServiceFigures[];
  readonly workloads: readonly WorkloadFigures[];
  readonly blocked: readonly BlockedOperation[];
  readonly timeline: readonly TimelineEntry[];
  /**
   * Why the run had to stop before the incident was over, if it did. The figures then cover only the time until that
   * moment, so they may be too low.
   */
  readonly cutShortBecause?: string;
  /** Set if a rollout or the deletion of a pod has left all pods of its target in place. */
  readonly hasMissed?: true;
  /** The status of each service, node and pod over time. Recorded only for HTML pages. */
  readonly film?: StatusHistory;
}

export interface ServiceFigures {
  /** The kind of the entry point, omitted for a Service. An Ingress or a route has the figures of its worst backend. */
  readonly kind?: string;
  readonly namespace: string;
  readonly name: string;
  /** The time in which no request was answered during the run. If `failedShareAtEnd` is 1, the outage is endless. */
  readonly outageSeconds: number;
  /** The best-case value of `outageSeconds`, if it depends on heartbeats, a disk move or which pod is deleted. */
  readonly outageSecondsMin?: number;
  /** The share of failed requests from the first failure to the last. */
  readonly failedShare: number;
  /** The time during which some or all requests failed. */
  readonly failingSeconds?: number;
  /**
   * Like `failingSeconds`, but not counting requests that a load balancer sent to a node that was down. Omitted if it
   * is not less than `failingSeconds`.
   */
  readonly podFailingSeconds?: number;
  /** The lost traffic: the length of an outage in which as many requests would have failed. */
  readonly lostSeconds?: number;
  /** The largest share of requests that failed at the same time. */
  readonly failedShareMax?: number;
  /** The share of requests that still failed when the run ended. */
  readonly failedShareAtEnd?: number;
  /** The time at which requests last failed, or null if they were still failing when the run ended. */
  readonly recoveredAfterSeconds: number | null;
  readonly recoveredAfterSecondsMin?: number | null;
  /**
   * The workloads whose missing pods made requests fail, the worst first. They are the service's own workloads, or
   * workloads that it depends on.
   */
  readonly causedBy?: readonly ObjectName[];
  /** The further workloads that would make requests fail if the weakly guessed dependencies were real. */
  readonly perhapsCausedBy?: readonly ObjectName[];
  /** The figures without the failures that dependencies caused. Omitted if dependencies added none. */
  readonly own?: FailureFigures;
  /** The figures if the likely dependencies are real, which the other figures leave out. Omitted if they add nothing. */
  readonly likely?: FailureFigures & Pick<ServiceFigures, "causedBy">;
}

/** The figures that say how many requests failed, and for how long. */
export type FailureFigures = Omit<
  ServiceFigures,
  "kind" | "namespace" | "name" | "causedBy" | "perhapsCausedBy" | "own" | "likely"
>;

export interface WorkloadFigures extends ObjectName {
  readonly wanted: number;
  readonly readyMin: number;
  readonly belowWantedSeconds: number;
  /** The time without any ready pod. Absent in a baseline with the gap `workers`. */
  readonly downSeconds?: number;
  /** Set if no pod was ready when the run ended. */
  readonly isDownAtEnd?: true;
  /** Set if the workload must keep running, but no measured Service shows that. `downSeconds` is then its downtime. */
  readonly hasNoService?: true;
  /** The time at which the workload had all its pods again, or null if it still lacked some when the run ended. */
  readonly recoveredAfterSeconds: number | null;
  readonly recoveredAfterSecondsMin?: number | null;
  /**
   * The field that determines how the incident affects the workload's pods or requests. Empty if the incident has no
   * effect.
   */
  readonly decidedBy: string;
  /** The path of the field in `decidedBy`, without its value or explanation. */
  readonly decidingField?: string;
  /** The suggested change to the field in `decidedBy`, phrased as an imperative. */
  readonly remedy?: string;
  /** The kinds of patch that carry out `remedy`, the essential one first. Omitted if no patch can. */
  readonly remedyChanges?: readonly ChangeKind[];
}

export interface BlockedOperation {
  /** The upgrade of a node counts as a drain. */
  readonly operation: "drain" | "rollout";
  readonly what: string;
  readonly by: string;
  readonly reason: string;
  readonly waitsFor?: AwaitedResource;
  /** For a drain: the display names of the workloads with pods that it never got to move. */
  readonly unmoved?: readonly string[];
}

export interface TimelineEntry {
  readonly atSeconds: number;
  readonly what: string;
}

/** The input of the page of `check`. */
export interface CheckData {
  /** The manifests, as the user named them. */
  readonly paths: readonly string[];
  readonly result: CheckResult;
  /** The description of each incident, by name. */
  readonly summaries: Readonly<Record<string, string>>;
}
