/** Finds objects that lack a namespace, while the workloads that they would select are in another one. */
import type {
  HorizontalPodAutoscaler,
  KubeObject,
  PodDisruptionBudget,
  Service,
} from "../../../../models/machinery/kinds/index.ts";
import { withMeta } from "../../../../models/machinery/meta.ts";
import { SERVING_KINDS } from "../../cluster/driver/workloads.ts";
import { podSpecOf } from "../../cluster/manifests/pod-specs.ts";
import { selects, selectsPodsOf } from "../application/selection.ts";
import { finding, isBuiltIn, type Misplaced } from "../findings/context.ts";
import type { NetworkPolicy } from "../findings/network-policies.ts";
import type { Finding } from "../result.ts";

export function misplacedIn(
  objects: readonly KubeObject[],
  namesNamespace: (object: KubeObject) => boolean,
): readonly Misplaced[] {
  const workloads = objects.filter((one) => podSpecOf(one) !== null);
  return objects
    .filter((object) => isBuiltIn(object) && !namesNamespace(object))
    .flatMap((object) => {
      const selected = workloads.filter((workload) => wouldSelect(object, workload));
      const [namespace, ...others] = new Set(selected.map(({ metadata }) => metadata.namespace));
      if (namespace === undefined || namespace === object.metadata.namespace || others.length > 0) return [];
      return { object, intended: withMeta(object, { namespace }), selected };
    });
}

/** Whether an object would apply to a workload if both were in one namespace. */
function wouldSelect(object: KubeObject, workload: KubeObject): boolean {
  switch (object.kind) {
    case "NetworkPolicy":
      return selectsPodsOf((object as NetworkPolicy).spec?.podSelector ?? {}, workload);
    case "PodDisruptionBudget":
      return selectsPodsOf((object as PodDisruptionBudget).spec?.selector, workload);
    case "Service":
      return (
        SERVING_KINDS.includes(workload.kind) &&
        selects(withMeta(object as Service, { namespace: workload.metadata.namespace ?? "default" }), workload)
      );
    case "HorizontalPodAutoscaler": {
      const { kind, name } = (object as HorizontalPodAutoscaler).spec.scaleTargetRef;
      return kind === workload.kind && name === workload.metadata.name;
    }
    default:
      return false;
  }
}

/** Returns a finding for each misplaced object, so that a baseline can tell which of them are new. */
export function missingNamespaces(misplaced: readonly Misplaced[]): readonly Finding[] {
  return misplaced.map(({ object, intended }) => {
    const namespace = intended.metadata.namespace!;
    return finding(object, "missing-namespace", "warning", {
      field: "metadata",
      text: `names no namespace, so it does not apply to the pods that it would select in ${namespace}`,
      fix: `set metadata.namespace: ${namespace}; if your tool already installs into that namespace, pass --namespace ${namespace}`,
      missingNamespace: namespace,
    });
  });
}
