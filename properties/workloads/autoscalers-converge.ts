import type { Deployment, HorizontalPodAutoscaler, Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { requested } from "../cluster/containers.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { isDeleting, isTerminal, joinKey, namespaceOf, phaseOf, quantityOf, selectedBy } from "../cluster/objects.ts";
import { isReadyInTheFuture } from "../exemptions/clocks.ts";
import { exemptionsOf } from "../exemptions/index.ts";
import type { Reason } from "../exemptions/reasons.ts";
import { isAmbiguous } from "./apps/autoscaler-status.ts";
import { sizeOf } from "./apps/replicasets.ts";
import { firstPending } from "./converging.ts";

/** The relative error that is allowed in an autoscaler's view of the load, because it rounds the usage of each pod. */
const ROUNDED = 0.03;
/** The default tolerance of an autoscaler (10 %), which its `behavior` may override. */
const TOLERANCE = 0.1;

/**
 * Checks that an autoscaled workload eventually has as many replicas as its load calls for. An annotation in the
 * scenario sets the load. Only autoscalers whose single metric is CPU utilization are checked.
 */
export const autoscalersConverge: ClusterProperty = {
  id: "workloads/autoscalers-converge",
  kind: "eventually",
  components: "cluster",
  summary: "An autoscaled workload has as many replicas as its load asks for, within the limits of the autoscaler.",
  source: "kubernetes concepts, Horizontal Pod Autoscaling, Algorithm details",
  monitor(context) {
    const exemptions = exemptionsOf(context);
    const { ledger } = exemptions;
    const targetOf = ({ key, object }: Stored) => {
      const { kind, name } = (object as HorizontalPodAutoscaler).spec.scaleTargetRef;
      return ledger.get<Deployment>(`${kind.toLowerCase()}s`, joinKey(namespaceOf(key), name));
    };
    const podsOf = (target: Deployment) => selectedBy(target, ledger.objects<Pod>("pods"));
    // Pods that do not run, or that started in the controller's future, have no load to measure. Only the limits hold.
    const reasonOf = (autoscaler: Stored): Reason | null => {
      const target = targetOf(autoscaler);
      if (target === undefined) return null;
      const reasons = podsOf(target.object).map((pod) =>
        isReadyInTheFuture(ledger, context.now(), pod) ? "clock" : exemptions.ofPod(pod),
      );
      return exemptions.ofWorkload(target) ?? reasons.find((reason) => reason !== null) ?? null;
    };
    const whyPending = (stored: Stored<HorizontalPodAutoscaler>) => {
      const { key, object } = stored;
      const { kind, name } = object.spec.scaleTargetRef;
      const target = targetOf(stored)?.object;
      // A workload without replicas is not scaled.
      if (target === undefined || isDeleting(target) || target.spec.replicas === 0) return null;
      // Orphans and pods of other templates take a share of the load.
      const pods = podsOf(target).filter((pod) => !isTerminal(pod));
      const request = requested(target.spec.template, "cpu");
      const isShared = pods.length > sizeOf(target) || pods.some((pod) => requested(pod, "cpu") !== request);
      // A Deployment that has been paused since its creation has no pods to measure.
      const isEmpty = target.spec.paused === true && pods.length === 0;
      const isBlocked =
        isShared ||
        (isAmbiguous(object.status) && hasRival(ledger, key)) ||
        isEmpty ||
        podsOf(target).some(distortsMetrics) ||
        reasonOf(stored) !== null;
      const why = whyWrong(object, target, isBlocked);
      return why && `${kind} ${namespaceOf(key)}/${name} has ${sizeOf(target)} replicas, ${why}`;
    };
    const pending = () => firstPending(ledger.all<HorizontalPodAutoscaler>("horizontalpodautoscalers"), whyPending);
    return exemptions.with(["horizontalpodautoscalers"], { pending }, reasonOf);
  },
};

/**
 * Whether a pod distorts an autoscaler's metrics. A pod that has succeeded counts as one without metrics, which dampens
 * each change. A pod without a CPU request makes the metric invalid, even if it has failed (replica_calculator.go,
 * groupPods and calculateRequests).
 */
function distortsMetrics(pod: Pod): boolean {
  return phaseOf(pod) === "Succeeded" || Number.isNaN(requested(pod, "cpu"));
}

function whyWrong({ metadata, spec }: HorizontalPodAutoscaler, target: Deployment, isBlocked: boolean): string | null {
  const { minReplicas = 1, maxReplicas, metrics = [] } = spec;
  const { replicas = 1, template } = target.spec;
  if (replicas > maxReplicas) return `and its autoscaler allows ${maxReplicas}`;
  if (replicas < minReplicas) return `and its autoscaler wants at least ${minReplicas}`;
  const load = quantityOf(metadata.annotations?.["load.seatrial/cpu"]);
  const { name, target: { averageUtilization = 0 } = {} } = (metrics.length === 1 && metrics[0]!.resource) || {};
  const wanted = name === "cpu" ? (averageUtilization / 100) * (requested(template, name) / 1000) : 0;
  if (isBlocked || load === 0 || !(wanted > 0)) return null;
  const ratio = load / (replicas * wanted);
  const rightFor = (amount: number) => Math.min(maxReplicas, Math.max(minReplicas, Math.ceil(amount / wanted)));
  const isRight = replicas >= rightFor(load * (1 - ROUNDED)) && replicas <= rightFor(load * (1 + ROUNDED));
  const { selectPolicy, tolerance = TOLERANCE } = spec.behavior?.[ratio > 1 ? "scaleUp" : "scaleDown"] ?? {};
  const isTolerated = selectPolicy === "Disabled" || Math.abs(ratio - 1) <= quantityOf(tolerance) + ROUNDED;
  return isRight || isTolerated ? null : `and a load for ${rightFor(load)}`;
}

/** Whether another autoscaler exists that could select the same pods. Without one, no selector is ambiguous. */
function hasRival(ledger: ClusterLedger, key: string): boolean {
  const keys = [...ledger.all("horizontalpodautoscalers").keys()];
  return keys.some((other) => other !== key && namespaceOf(other) === namespaceOf(key));
}
