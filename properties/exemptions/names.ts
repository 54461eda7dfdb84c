import type { StatefulSet } from "../../models/machinery/kinds/index.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { controllerOf, isDeleting, selects } from "../cluster/objects.ts";

/** Whether a StatefulSet cannot create a pod, because an orphan with other labels has its name. */
export function isNameTaken(ledger: ClusterLedger, { resource, key, object }: Stored): boolean {
  if (resource !== "statefulsets") return false;
  const { replicas = 1, ordinals, selector } = (object as StatefulSet).spec;
  return Array.from({ length: replicas }, (_, i) => ledger.get("pods", `${key}-${(ordinals?.start ?? 0) + i}`)).some(
    (pod) =>
      pod !== undefined &&
      !isDeleting(pod.object) &&
      controllerOf(pod.object) === undefined &&
      !selects(selector, pod.object.metadata.labels),
  );
}
