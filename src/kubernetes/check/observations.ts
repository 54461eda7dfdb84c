import { indexValues } from "../../../models/machinery/client/indexers.ts";
import { findCondition } from "../../../models/machinery/conditions.ts";
import type { KubeObject, Pod, PodDisruptionBudget } from "../../../models/machinery/kinds/index.ts";
import { isDeleting } from "../../../models/machinery/meta.ts";
import { attachedDisks, diskOnOtherNode } from "../cluster/driver/disks.ts";
import { displayName } from "../cluster/driver/names.ts";
import type { Program } from "./application/index.ts";
import { containersOf, covers } from "./application/selection.ts";
import { type Observations, pausesBeforeStop } from "./deciding-fields.ts";
import type { MeasuredSubjects, OutageMeter } from "./meter.ts";
import type { ServiceFigures } from "./result.ts";
import { creationFailureOf } from "./scripts/workloads.ts";
import { isPreempted } from "./timeline.ts";
import type { Trial } from "./trial.ts";

/**
 * Observes the workloads during an incident, and collects the facts that explain their downtime, such as preempted or
 * unschedulable pods.
 */
export class WorkloadObserver {
  readonly #watched: MeasuredSubjects;
  readonly #meter: OutageMeter;
  /** The observations so far, by the index of the workload. */
  readonly #seen: Observations[];

  constructor(watched: MeasuredSubjects, meter: OutageMeter) {
    this.#watched = watched;
    this.#meter = meter;
    this.#seen = watched.workloads.map(() => ({}));
  }

  /** Records observations about each workload. Call it after each sample of the meter. */
  observe(trial: Trial): void {
    for (const [i, { object, name, wanted }] of this.#watched.workloads.entries()) {
      const note = (more: Observations) => this.#seen.splice(i, 1, { ...this.#seen[i], ...more });
      const pods = this.#meter.podsOf(name);
      const leaving = pods.filter(isDeleting);
      if (leaving.some(isPreempted)) note({ wasPreempted: true });
      if (this.#meter.outvoted.includes(object)) note({ wasOutvoted: true });
      const refusal = pods.length - leaving.length < wanted ? creationFailureOf(trial, name) : null;
      if (refusal !== null) note({ refusal });
    }
  }

  /** Returns the observations about the workload at `index`. Call it at the end of the run. */
  observationsOf(index: number, trial: Trial, services: readonly ServiceFigures[]): Observations {
    const { object, name, program } = this.#watched.workloads[index]!;
    const pods = this.#meter.podsOf(name);
    const pending = pods.find(({ spec }) => (spec.nodeName ?? "") === "");
    const { lost } = trial;
    return {
      refusal: creationFailureOf(trial, name) ?? undefined,
      ...this.#seen[index],
      program,
      hasFailedRequests: services.some(
        ({ causedBy = [], podFailingSeconds }) =>
          podFailingSeconds !== 0 && causedBy.some((one) => displayName(one) === displayName(name)),
      ),
      serving: servingContainerOf(object, program),
      hasBudget: budgetOf(trial, object) !== undefined,
      nodes: trial.nodes,
      unschedulable: findCondition(pending?.status?.conditions, "PodScheduled")?.message,
      heldClaim: heldClaimOf(trial, pods),
      hasLostControlPlane: !trial.world.processes.some(
        ({ config, status }) => config.kind === "apiServer" && status === "up",
      ),
      isTolerating: pods.some((pod) => lost.has(pod.spec.nodeName ?? "") && !isDeleting(pod)),
    };
  }
}

/** Returns the name of a claim that one of `pods` needs, and that a pod on another working node goes on using. */
function heldClaimOf(trial: Trial, pods: readonly Pod[]): string | undefined {
  const { lost } = trial;
  const disks = attachedDisks(trial).filter(({ node }) => !lost.has(node));
  return pods
    .filter((pod) => !isDeleting(pod))
    .flatMap((pod) => diskOnOtherNode(pod, disks) ?? [])
    .find(({ claim, node }) =>
      trial.pods.some(
        (pod) => pod.spec.nodeName === node && !isDeleting(pod) && indexValues("byClaim", pod).includes(claim),
      ),
    )
    ?.claim.split("/")[1];
}

export function budgetOf(trial: Trial, workload: KubeObject): PodDisruptionBudget | undefined {
  return trial.objects<PodDisruptionBudget>("poddisruptionbudgets").find((one) => covers(one, workload));
}

/** The index of the container that gets the requests. Of several, one that stops without a pause is the likeliest to drop them. */
function servingContainerOf(workload: KubeObject, program: Program): number {
  const containers = containersOf(workload);
  const indexes = program.servers.map((server) => containers.findIndex(({ name }) => name === server));
  return indexes.find((i) => !pausesBeforeStop(containers[i]!, program)) ?? indexes[0] ?? 0;
}
