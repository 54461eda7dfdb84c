import { AUTOSCALER_DEFAULTS } from "../../models/controllers/horizontal-pod-autoscaler/types.ts";
import type { Micros } from "../../models/kernel/index.ts";
import type { Deployment, HorizontalPodAutoscaler, KubeObject, Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterContext } from "../cluster/cluster-property.ts";
import { requested } from "../cluster/containers.ts";
import { rootOf } from "../cluster/desired.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { conditionOf, isReady, joinKey, microsOf, phaseOf, same, selectedBy } from "../cluster/objects.ts";

/**
 * How long an autoscaler still counts as flapping after its last scale-down. After that time it counts as having
 * converged, so its workload is no longer exempt from liveness checks.
 */
const RECENT_US: Micros = 60_000_000;

/**
 * The number of consecutive scale-downs that counts as flapping. Fewer can be the autoscaler's reaction to a person who
 * scales the target.
 */
const REPETITIONS = 3;

/**
 * Finds the workloads whose autoscaler flaps. A pod that has just become ready takes its share of the load, but its CPU
 * is not counted yet (replica_calculator.go, groupPods). With a stabilization window that is shorter than this warm-up,
 * the autoscaler removes the pod, and adds another one when the load is back (concepts, Horizontal Pod Autoscaling).
 * The same happens if each new pod fails its probes for a while, because a pod that is not ready gets no load.
 *
 * An autoscaler can also flap if its pods have unequal requests. It multiplies the number of pods by the ratio of the
 * utilization to the target, as if each pod had the average request, and so can overshoot in both directions.
 */
export class Flapping {
  readonly #context: ClusterContext;
  readonly #ledger: ClusterLedger;
  /**
   * For each scale target, how many times in a row it was scaled down for one of these reasons, with the same load and spec.
   */
  readonly #streaks = new Map<string, { readonly count: number; readonly atUs: Micros }>();

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#ledger = clusterLedgerOf(context);
    this.#ledger.on<HorizontalPodAutoscaler>("horizontalpodautoscalers", ({ before, after, atUs }) => {
      if (before === null) return;
      const { kind, name } = before.spec.scaleTargetRef;
      const key = joinKey(before.metadata.namespace, name);
      const root = `${kind} ${key}`;
      if (after === null || !same([before.spec, before.metadata.annotations], [after.spec, after.metadata.annotations]))
        return void this.#streaks.delete(root);
      const { currentReplicas = 0, desiredReplicas = 0, lastScaleTime = "" } = after.status ?? {};
      if (desiredReplicas >= currentReplicas || lastScaleTime === (before.status?.lastScaleTime ?? "")) return;
      const target = this.#ledger.get<Deployment>(`${kind.toLowerCase()}s`, key)?.object;
      const pods = target === undefined ? [] : selectedBy(target, this.#ledger.objects<Pod>("pods"));
      const isExplained = this.#warmsUp(pods, microsOf(lastScaleTime)) || haveUnequalRequests(pods, after);
      const count = isExplained ? this.#countOf(root) + 1 : 0;
      this.#streaks.set(root, { count, atUs });
    });
  }

  /** Whether the autoscaler of a workload keeps flapping. For a pod or ReplicaSet, this looks at its workload. */
  goesOn(object: KubeObject): boolean {
    if (this.#streaks.size === 0) return false;
    return this.#countOf(rootOf(this.#ledger, object)) >= REPETITIONS;
  }

  #countOf(root: string): number {
    const streak = this.#streaks.get(root);
    return streak !== undefined && this.#context.now() - streak.atUs <= RECENT_US ? streak.count : 0;
  }

  /** Whether one of the pods runs but is not ready, or its readiness had changed within one window of the metrics. */
  #warmsUp(pods: readonly Pod[], wall: Micros): boolean {
    const config = this.#context.processes.find(({ config }) => config.kind === "controllerManager")?.config;
    const settings = config?.kind === "controllerManager" ? config.settings?.["horizontal-pod-autoscaler"] : undefined;
    const { metricWindowUs } = { ...AUTOSCALER_DEFAULTS, ...settings };
    return pods.some((pod) => {
      if (phaseOf(pod) === "Running" && !isReady(pod)) return true;
      const changed = conditionOf(pod.status?.conditions, "Ready")?.lastTransitionTime;
      return changed !== undefined && wall < microsOf(changed) + metricWindowUs;
    });
  }
}

/** Whether the autoscaler aims at the utilization of a resource of which the running pods request different amounts. */
function haveUnequalRequests(pods: readonly Pod[], { spec }: HorizontalPodAutoscaler): boolean {
  const running = pods.filter((pod) => phaseOf(pod) === "Running");
  return (spec.metrics ?? []).some(({ resource, containerResource }) => {
    const metric = resource ?? containerResource;
    if (metric?.target.type !== "Utilization") return false;
    const requests = running.map((pod) => requested(pod, metric.name, containerResource?.container));
    // A missing request makes the metric invalid.
    return !requests.includes(Number.NaN) && new Set(requests).size > 1;
  });
}
