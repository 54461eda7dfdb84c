import type { NodeSelectorRequirement, NodeSelectorTerm, PodSpec, StringMap } from "./kinds/index.ts";
import { meets } from "./selectors.ts";

/**
 * Whether a pod's node selector and required node affinity allow a node (component-helpers nodeaffinity,
 * GetRequiredNodeAffinity).
 */
export function fitsNode(
  { spec }: { readonly spec: Pick<PodSpec, "nodeSelector" | "affinity"> },
  node: string,
  labels: StringMap,
): boolean {
  const { nodeSelector = {}, affinity } = spec;
  for (const key of Object.keys(nodeSelector)) if (labels[key] !== nodeSelector[key]) return false;
  const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return required === undefined || required.nodeSelectorTerms.some((term) => matchesTerm(term, node, labels));
}

/** Whether a node matches all requirements of a node selector term. A term without requirements matches no node. */
function matchesTerm({ matchExpressions = [], matchFields = [] }: NodeSelectorTerm, node: string, labels: StringMap) {
  if (matchExpressions.length === 0 && matchFields.length === 0) return false;
  const fields: StringMap = { "metadata.name": node };
  return (
    matchExpressions.every((requirement) => matches(requirement, labels)) &&
    matchFields.every((requirement) => matches(requirement, fields))
  );
}

function matches({ key, operator, values = [] }: NodeSelectorRequirement, labels: StringMap): boolean {
  return meets({ key, operator, values }, labels);
}
