import { mapGet } from "../../models/kernel/index.ts";
import type { PersistentVolume } from "../../models/machinery/kinds/index.ts";
import { SELECTED_NODE_ANNOTATION } from "../../models/machinery/well-known.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { keyOf, uidOf } from "../cluster/objects.ts";
import { checkDecisions, type Decided } from "./decisions.ts";
import { claimKeys } from "./naive/storage.ts";
import { isAsGood, volumesToBind } from "./volumes.ts";

export const smallestVolumesAreChosen: ClusterProperty = {
  id: "scheduler/smallest-volumes-are-chosen",
  kind: "always",
  components: ["scheduler", "first-decisions"],
  summary: "A claim that waits for its pod gets the smallest volume that suits it, or else is provisioned on the node.",
  source:
    "kubernetes pkg/scheduler/framework/plugins/volumebinding/binder.go, findMatchingVolumes and AssumePodVolumes; component-helpers storage/volume/pv_helpers.go, FindMatchingVolume",
  monitor: (context) =>
    checkDecisions(context, (decided) => {
      if (decided.decision.node === "" || claimKeys(decided.pod).length === 0) return null;
      const wrong = whatIsWrong(decided);
      return wrong && `${decided.name} gets ${decided.decision.node}, ${wrong}`;
    }),
};

/**
 * Describes how the volumes that a scheduler chose for a pod differ from the smallest suitable ones, or returns null.
 * Among volumes of one size, Kubernetes allows any.
 */
function whatIsWrong({ state, pod, node, known, decision }: Decided): string | null {
  const writes = mapGet(state.bindings, uidOf(pod))?.toWrite;
  if (node === undefined || writes === undefined) return null;
  for (const [claim, best] of volumesToBind(known.storage, pod, node)) {
    const key = keyOf(claim);
    if (best === undefined) {
      const written = writes.find((one) => one.kind === "PersistentVolumeClaim" && keyOf(one) === key);
      if (written?.metadata.annotations?.[SELECTED_NODE_ANNOTATION] !== decision.node)
        return `but its claim ${key} is not provisioned there`;
      continue;
    }
    const chosen = writes.find(
      (one): one is PersistentVolume => one.kind === "PersistentVolume" && one.spec.claimRef?.uid === uidOf(claim),
    );
    if (
      chosen === undefined ||
      (keyOf(chosen) !== keyOf(best) && !isAsGood(known.storage, keyOf(chosen), best, claim, node))
    )
      return `but its claim ${key} gets the wrong ${describeMismatch("volume", keyOf(best), chosen?.metadata.name)}`;
  }
  return null;
}
