/**
 * Which objects of a cluster need not converge, and why. An exemption covers one object, follows from the present
 * state, and ends with its cause. A liveness property asks for it at each poll, and demands everything else.
 */
import type { ClusterTypes } from "../../models/cluster/types.ts";
import type { ResourceName } from "../../models/machinery/api.ts";
import type {
  DaemonSet,
  Deployment,
  KubeObject,
  Pod,
  ReplicaSet,
  StatefulSet,
} from "../../models/machinery/kinds/index.ts";
import type { Exemption, Monitor } from "../../src/engine/checkers/property.ts";
import { type CallLedger, callLedgerOf } from "../cluster/calls.ts";
import type { ClusterContext } from "../cluster/cluster-property.ts";
import { rootOf, templateOf } from "../cluster/desired.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { controllerOf, isActive, isDeleting, isReady, isTerminal, joinKey, same, uidOf } from "../cluster/objects.ts";
import { type Programs, programsOf } from "../cluster/programs.ts";
import { meets, type Need, needsOf } from "../cluster/secrets.ts";
import { sharedByRun } from "../cluster/shared.ts";
import { isReadyInTheFuture, LateTimers } from "./clocks.ts";
import { Evictions } from "./evictions.ts";
import { Flapping } from "./flapping.ts";
import { isNameTaken } from "./names.ts";
import { Placement } from "./placement.ts";
import { Preemptions } from "./preemptions.ts";
import { INHERENT, REASONS, type Reason } from "./reasons.ts";
import { Refusals } from "./refusals.ts";

export class Exemptions {
  readonly ledger: ClusterLedger;
  readonly lateTimers: LateTimers;
  readonly #context: ClusterContext;
  readonly #calls: CallLedger;
  readonly #programs: Programs;
  readonly #placement: Placement;
  readonly #preemptions: Preemptions;
  readonly #flapping: Flapping;
  readonly #evictions: Evictions;
  readonly #refusals: Refusals;
  #awaitsSecrets: boolean | undefined;
  #awaitsVolumes: boolean | undefined;

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#calls = callLedgerOf(context);
    this.ledger = this.#calls.ledger;
    this.#programs = programsOf(context);
    this.#placement = new Placement(this.ledger);
    this.#preemptions = new Preemptions(this.ledger);
    this.#flapping = new Flapping(context);
    this.#evictions = new Evictions(this.ledger);
    this.#refusals = new Refusals(context);
    this.lateTimers = new LateTimers(this.ledger);
  }

  /**
   * Wraps a liveness property's monitor `own` so that it also keeps the shared records of stored objects and API calls
   * up to date. Together with its verdict, the wrapped monitor reports the objects of the given resources that are
   * exempt from converging.
   *
   * @param reasonOf returns why the property demands less of an object. Defaults to {@link ofWorkload}.
   */
  with(
    resources: readonly ResourceName[],
    own: Monitor<ClusterTypes>,
    reasonOf: (stored: Stored) => Reason | null = (stored) => this.ofWorkload(stored),
  ): Monitor<ClusterTypes> {
    const exemptionOf = (stored: Stored): readonly Exemption[] => {
      const reason = isDeleting(stored.object) ? null : reasonOf(stored);
      if (reason === null) return [];
      const object = rootOf(this.ledger, stored.object);
      return [{ object, reason: REASONS[reason], isInherent: INHERENT.includes(reason) }];
    };
    const exemptions = () =>
      resources.flatMap((resource) => [...this.ledger.all(resource).values()].flatMap(exemptionOf));
    return this.#calls.with({ ...own, exemptions });
  }

  /**
   * Returns why a pod need not become ready and stay ready, or null. A pod that is being deleted is not exempt, and
   * must still disappear.
   */
  ofPod(pod: Pod): Reason | null {
    if (!isActive(pod)) return null;
    const isService = (pod.spec.restartPolicy ?? "Always") === "Always";
    if (isService ? this.#programs.neverReady(pod.spec) : this.#programs.neverStarts(pod.spec)) return "program";
    if (this.#lacksSecret(pod)) return "noSecret";
    if (this.#lacksVolume(pod)) return "noVolume";
    return this.#placement.obstacleOf(pod) ?? this.ofPreemption(pod);
  }

  #lacksVolume(pod: Pod): boolean {
    this.#awaitsVolumes ??= this.#context.processes.some(
      ({ config }) => config.kind === "kubelet" && config.awaitsVolumes,
    );
    return this.#awaitsVolumes && this.#placement.lacksVolumeOnNode(pod);
  }

  #lacksSecret(pod: Pod): boolean {
    this.#awaitsSecrets ??= this.#context.processes.some(
      ({ config }) => config.kind === "kubelet" && config.awaitsSecrets,
    );
    const stored = ({ resource, name }: Need) =>
      this.ledger.get(resource, joinKey(pod.metadata.namespace, name))?.object;
    return this.#awaitsSecrets && needsOf(pod).some((need) => !meets(stored(need), need));
  }

  /**
   * Returns why the replacements of a terminated DaemonSet pod will terminate too, or null: their program exits, or
   * their template names a node whose kubelet rejects them. The DaemonSet replaces each of them after a backoff.
   */
  ofEnded(pod: Pod): Reason | null {
    const owner = isTerminal(pod) ? this.ledger.byUid(controllerOf(pod)?.uid ?? "") : undefined;
    if (owner?.resource !== "daemonsets") return null;
    const { spec } = (owner.object as DaemonSet).spec.template;
    if (this.#programs.neverReady(spec)) return "program";
    if (!spec.nodeName || pod.status?.containerStatuses?.some(({ containerID }) => containerID)) return null;
    return this.#placement.obstacleOf({ ...pod, spec: { ...pod.spec, nodeName: "" }, status: {} });
  }

  /**
   * Returns why the next pod created from a workload's template would be exempt from converging, or null. Anything that
   * admission or the workload's controller would add to the pod is ignored.
   */
  ofTemplate({ object }: Stored): Reason | null {
    const { metadata, spec } = (object as ReplicaSet).spec.template;
    const { name, namespace } = object.metadata;
    return this.ofPod({ apiVersion: "v1", kind: "Pod", metadata: { ...metadata, name, namespace }, spec } as Pod);
  }

  /**
   * Returns why a workload, or one of its pods, never converges because its pods are deleted and created again and
   * again. Otherwise returns null.
   */
  ofPreemption(object: KubeObject): Reason | null {
    return this.#preemptions.goOn(object, this.#context.now()) ? "preempted" : this.ofFlapping(object);
  }

  /**
   * Returns why a workload, or one of its pods, need not converge because its pods keep being replaced: its autoscaler
   * flaps, a taint keeps evicting them, or they keep being preempted on the node that their template names. Otherwise
   * returns null. Unlike {@link ofPreemption}, this ignores preemptions by the Jobs of a CronJob.
   */
  ofFlapping(object: KubeObject): Reason | null {
    if (this.#flapping.goesOn(object)) return "flapping";
    const now = this.#context.now();
    return this.#preemptions.whyFutile(object, now) ?? (this.#evictions.goOn(object, now) ? "evicted" : null);
  }

  /**
   * Returns why a ready pod need not count as available for its workload, or null: the controller's wrong clock delays
   * the end of `minReadySeconds`, or the workload's pods keep being deleted and created again.
   */
  ofAvailability(workload: Stored, pod: Pod): Reason | null {
    const { object } = workload;
    const { minReadySeconds = 0 } = (object as ReplicaSet).spec;
    if (minReadySeconds > 0 && isReadyInTheFuture(this.ledger, this.#context.now(), pod)) return "clock";
    if (minReadySeconds > 0 && this.lateTimers.holdsBack(workload, pod)) return "clock";
    return this.ofPreemption(object);
  }

  /** Why a workload may lack pods, claims or ReplicaSets: admission refuses them, or their name is taken. */
  ofCreation(workload: Stored): Reason | null {
    return this.#refusals.obstacleOf(workload) ?? (isNameTaken(this.ledger, workload) ? "name" : null);
  }

  /** Whether the status of a workload may be out of date until its controller retries after a refusal. */
  isStatusLate(workload: Stored): boolean {
    if (workload.resource !== "deployments") return this.#refusals.isStatusLate(workload);
    return this.ofCreation(workload) !== null || this.#setsOf(workload).some((set) => this.isStatusLate(set));
  }

  /**
   * Returns why a Deployment, or anything that controls pods, is exempt from reaching its desired state, or null. For
   * example, one of its pods can never become ready or be scheduled, or admission refuses to create it.
   */
  ofWorkload(workload: Stored): Reason | null {
    const preempted = this.ofPreemption(workload.object);
    if (preempted !== null) return preempted;
    if (workload.resource === "deployments") return this.#ofDeployment(workload as Stored<Deployment>);
    let found: Reason | null = null;
    for (const { object: pod } of this.ledger.podsOf(uidOf(workload.object))) {
      const reason = this.ofPod(pod) ?? this.ofEnded(pod) ?? this.ofAvailability(workload, pod);
      if (reason !== "program") found ??= reason;
      else if (!this.#mustReplace(workload, pod)) return reason;
    }
    return this.ofCreation(workload) ?? found;
  }

  /**
   * Returns why a Deployment need not complete its rollout, or null. Pods of old ReplicaSets do not block a rollout,
   * because the controller removes the unhealthy ones first.
   */
  #ofDeployment(deployment: Stored<Deployment>): Reason | null {
    const template = templateOf(deployment.object.spec.template);
    for (const set of this.#setsOf(deployment)) {
      const reason = this.ofWorkload(set);
      if (reason === null) continue;
      if (this.isStatusLate(set) || same(templateOf(set.object.spec.template), template)) return reason;
    }
    return this.ofCreation(deployment);
  }

  /** Whether a rolling update has to replace a pod that never gets ready by one that does. */
  #mustReplace({ resource, object }: Stored, pod: Pod): boolean {
    if (resource !== "statefulsets" && resource !== "daemonsets") return false;
    const { template, updateStrategy } = (object as StatefulSet | DaemonSet).spec;
    if (updateStrategy?.type === "OnDelete" || this.#programs.neverReady(template.spec)) return false;
    if (resource === "daemonsets") return true;
    const { spec } = object as StatefulSet;
    const indexOf = ({ metadata }: Pod) =>
      Number(metadata.name.slice(object.metadata.name.length + 1)) - (spec.ordinals?.start ?? 0);
    const isStuck = (one: Pod) =>
      (indexOf(one) < 0 || indexOf(one) >= (spec.replicas ?? 1)) && !isDeleting(one) && !isReady(one);
    // No update replaces a surplus pod, and an ordered set removes none while two are not ready (processCondemned).
    if (spec.podManagementPolicy !== "Parallel" && isStuck(pod))
      if (this.ledger.podsOf(uidOf(object)).some((other) => other.object !== pod && isStuck(other.object)))
        return false;
    const partition = spec.updateStrategy?.rollingUpdate?.partition ?? 0;
    return partition === 0 || indexOf(pod) >= partition;
  }

  #setsOf({ object }: Stored): readonly Stored<ReplicaSet>[] {
    return [...this.ledger.controlledBy<ReplicaSet>(uidOf(object), "replicasets")];
  }
}

/**
 * Returns the helper, shared by all monitors of a run, that says which objects need not converge and why. A monitor
 * that uses it must come from {@link Exemptions.with}.
 */
export const exemptionsOf: (context: ClusterContext) => Exemptions = sharedByRun((context) => new Exemptions(context));
