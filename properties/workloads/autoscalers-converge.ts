import type { Deployment, HorizontalPodAutoscaler } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { Stored } from "../cluster/ledger.ts";
import { isDeleting, joinKey, namespaceOf, quantityOf } from "../cluster/objects.ts";
import { exemptionsOf } from "../exemptions/index.ts";

/** How much an autoscaler may be wrong because it rounds what each pod uses. */
const ROUNDED = 0.03;
/** An autoscaler tolerates a tenth. */
const TOLERANCE = 0.1 + ROUNDED;

/** An annotation in the scenario sets the load. Checks only autoscalers whose one metric is CPU utilization. */
export const autoscalersConverge: ClusterProperty = {
  id: "workloads/autoscalers-converge",
  kind: "eventually",
  summary: "An autoscaled workload has as many replicas as its load asks for, within the limits of the autoscaler.",
  source: "kubernetes concepts, Horizontal Pod Autoscaling, Algorithm details",
  monitor(context) {
    const exemptions = exemptionsOf(context);
    const { ledger } = exemptions;
    const targetOf = ({ key, object }: Stored) => {
      const { kind, name } = (object as HorizontalPodAutoscaler).spec.scaleTargetRef;
      return ledger.get<Deployment>(`${kind.toLowerCase()}s`, joinKey(namespaceOf(key), name));
    };
    // Pods that do not run have no load to measure, so only the limits hold for their workload.
    const reasonOf = (autoscaler: Stored) => {
      const target = targetOf(autoscaler);
      return target === undefined ? null : exemptions.ofWorkload(target);
    };
    return exemptions.with(
      ["horizontalpodautoscalers"],
      {
        pending() {
          for (const stored of ledger.all<HorizontalPodAutoscaler>("horizontalpodautoscalers").values()) {
            const { key, object } = stored;
            const { kind, name } = object.spec.scaleTargetRef;
            const target = targetOf(stored)?.object;
            // A workload without replicas is not scaled.
            if (target === undefined || isDeleting(target) || isDeleting(object) || target.spec.replicas === 0)
              continue;
            const why = whyWrong(object, target, reasonOf(stored) !== null);
            if (why !== null)
              return `${kind} ${namespaceOf(key)}/${name} has ${target.spec.replicas ?? 1} replicas, ${why}`;
          }
          return null;
        },
      },
      reasonOf,
    );
  },
};

function whyWrong({ metadata, spec }: HorizontalPodAutoscaler, target: Deployment, isBlocked: boolean): string | null {
  const { minReplicas = 1, maxReplicas, metrics = [] } = spec;
  const { replicas = 1, template } = target.spec;
  if (replicas > maxReplicas) return `and its autoscaler allows ${maxReplicas}`;
  if (replicas < minReplicas) return `and its autoscaler wants at least ${minReplicas}`;
  const load = quantityOf(metadata.annotations?.["load.seatrial/cpu"]);
  const utilization = metrics.length === 1 ? metrics[0]!.resource?.target.averageUtilization : undefined;
  const requests = template.spec.containers.map(({ resources }) => quantityOf(resources?.requests?.["cpu"]));
  const wanted = ((utilization ?? 0) / 100) * requests.reduce((sum, request) => sum + request, 0);
  if (isBlocked || load === 0 || wanted === 0) return null;
  const ratio = load / (replicas * wanted);
  const rightFor = (amount: number) => Math.min(maxReplicas, Math.max(minReplicas, Math.ceil(amount / wanted)));
  const isRight = replicas >= rightFor(load * (1 - ROUNDED)) && replicas <= rightFor(load * (1 + ROUNDED));
  return isRight || Math.abs(ratio - 1) <= TOLERANCE ? null : `and a load for ${rightFor(load)}`;
}
