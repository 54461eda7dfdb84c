import type {
  Container,
  Deployment,
  HorizontalPodAutoscaler,
  KubeObject,
} from "../../../../models/machinery/kinds/index.ts";
import { didYouMean } from "../../../engine/narration/nearest.ts";
import { pluralize } from "../../../engine/narration/numbers.ts";
import { withArticle } from "../../../engine/narration/text.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { podSpecOf } from "../../cluster/manifests/index.ts";
import { besides } from "../application/selection.ts";
import type { Finding } from "../result.ts";
import { type Context, containersIn, finding, ofKind, type Rule } from "./context.ts";

export const autoscalers: Rule = (context) => {
  const all = ofKind<HorizontalPodAutoscaler>(context, "HorizontalPodAutoscaler");
  const targetOf = (autoscaler: HorizontalPodAutoscaler) => {
    const { kind, name } = autoscaler.spec.scaleTargetRef;
    return besides(autoscaler, [...context.objects, ...context.unseen]).findLast(
      (one) => one.kind === kind && one.metadata.name === name,
    );
  };
  return all.flatMap((autoscaler) => {
    const target = targetOf(autoscaler);
    if (target === undefined) return withoutTarget(autoscaler, context);
    if (!context.workloads.includes(target)) return [];
    const first = all.find((other) => targetOf(other) === target)!;
    if (first.metadata.name === autoscaler.metadata.name)
      return [...fixedReplicas(autoscaler, target, context), ...withoutRequests(autoscaler, target, context)];
    return finding(autoscaler, "two-autoscalers", "warning", {
      field: "spec.scaleTargetRef",
      text: `scales ${displayNameOf(target)}, as autoscaler ${first.metadata.name} does: both stop with AmbiguousSelector`,
      fix: "keep one autoscaler, with the metrics of both",
    });
  });
};

function withoutTarget(autoscaler: HorizontalPodAutoscaler, context: Context): readonly Finding[] {
  const { kind, name } = autoscaler.spec.scaleTargetRef;
  const neighbours = besides(autoscaler, context.workloads);
  const mayExist = neighbours.length === 0 || besides(autoscaler, context.unseen).length > 0;
  const namesake = neighbours.find(({ metadata }) => metadata.name === name);
  const names = neighbours.map(({ metadata }) => metadata.name);
  const hint = namesake === undefined ? didYouMean(name, names) : ` (it is ${withArticle(namesake.kind)})`;
  return [
    finding(autoscaler, "no-scale-target", mayExist ? "note" : "warning", {
      field: `spec.scaleTargetRef.${namesake === undefined ? "name" : "kind"}`,
      text: `scales ${kind} ${name}, which is not among the manifests${hint}`,
      fix: "name an existing workload resource",
    }),
  ];
}

function fixedReplicas(
  autoscaler: HorizontalPodAutoscaler,
  target: KubeObject,
  { isDump }: Context,
): readonly Finding[] {
  const { replicas } = (target as Deployment).spec;
  // In a dump, it is the autoscaler that has set them.
  if (isDump || replicas === undefined || replicas >= autoscaler.spec.maxReplicas) return [];
  const { minReplicas = 1, maxReplicas } = autoscaler.spec;
  return [
    finding(target, "replicas-beside-autoscaler", "warning", {
      field: "spec.replicas",
      text: `goes down to ${pluralize(replicas, "pod")} each time it is applied, although autoscaler ${autoscaler.metadata.name} runs ${minReplicas} to ${maxReplicas}`,
      fix: "remove spec.replicas",
    }),
  ];
}

/**
 * Reports an autoscaler target that has a container without a request for the scaled resource. Such a target is never
 * scaled, because utilization is a share of the requests of all containers (kubernetes
 * podautoscaler/replica_calculator.go).
 */
function withoutRequests(
  autoscaler: HorizontalPodAutoscaler,
  target: KubeObject,
  context: Context,
): readonly Finding[] {
  if (besides(target, ofKind(context, "LimitRange")).length > 0) return [];
  const { metrics = [] } = autoscaler.spec;
  const resources =
    metrics.length === 0
      ? ["cpu"]
      : metrics.flatMap(({ resource }) => (resource?.target?.type === "Utilization" ? (resource.name ?? []) : []));
  return resources.flatMap((name) => {
    // A limit is the default of a request.
    const asks = ({ resources }: Pick<Container, "resources">) =>
      name in { ...resources?.limits, ...resources?.requests };
    const lacking = containersIn([target]).find(({ container }) => !asks(container));
    if (lacking === undefined || asks(podSpecOf(target)!)) return [];
    return finding(target, "autoscaler-without-requests", "warning", {
      field: `${lacking.field}.resources`,
      key: name,
      text: `is never scaled by its ${name}: autoscaler ${autoscaler.metadata.name} needs a request of container ${lacking.container.name}`,
      fix: `set resources.requests.${name}`,
    });
  });
}
