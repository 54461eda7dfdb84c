/** Node selectors (kubernetes staging/src/k8s.io/component-helpers/scheduling/corev1/nodeaffinity/nodeaffinity.go). */
import type {
  Node,
  NodeSelector,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  Pod,
  StringMap,
} from "../../machinery/kinds/index.ts";
import { meets, type Requirement } from "../../machinery/selectors.ts";
import { requirementError } from "./selectors.ts";

/**
 * A parsed node selector term. A term whose requirements cannot be parsed is represented by null instead, and matches
 * nothing.
 */
export interface NodeTerm {
  readonly labels: readonly Requirement[];
  readonly fields: readonly Requirement[];
}

/**
 * The parsed terms of a node selector. A node matches if it matches any of them. Empty terms, and terms that cannot be
 * parsed, match nothing.
 */
export type NodeTerms = readonly NodeTerm[];

/** The node selector of a pod, and the terms of its required node affinity. */
export interface RequiredNodeAffinity {
  readonly selector: readonly (readonly [key: string, value: string])[] | null;
  readonly terms: NodeTerms | null;
}

export function nodeTermsOf({ nodeSelectorTerms }: NodeSelector): NodeTerms {
  return (nodeSelectorTerms ?? []).flatMap((term) => termOf(term) ?? []);
}

/** Parses a term; null if it is empty or cannot be parsed (nodeaffinity.go, newNodeSelectorTerm). */
export function termOf({ matchExpressions, matchFields }: NodeSelectorTerm): NodeTerm | null {
  const labels = (matchExpressions ?? []).map(requirementOf);
  const fields = (matchFields ?? []).map(requirementOf);
  if (labels.length === 0 && fields.length === 0) return null;
  const readable = labels.every((one) => requirementError(one) === null) && fields.every(isFieldRequirement);
  return readable ? { labels, fields } : null;
}

function requirementOf({ key, operator, values }: NodeSelectorRequirement): Requirement {
  return { key, operator, values: values ?? [] };
}

/**
 * Whether a requirement is valid in `matchFields`: it must be In or NotIn with one value (nodeaffinity.go,
 * nodeSelectorRequirementsAsFieldSelector).
 */
function isFieldRequirement({ operator, values }: Requirement): boolean {
  return (operator === "In" || operator === "NotIn") && values.length === 1;
}

/**
 * Whether a node matches all label and field requirements of a term. The only selectable field is `metadata.name`
 * (nodeaffinity.go, nodeSelectorTerm.match).
 */
export function matchesNodeTerm({ labels, fields }: NodeTerm, node: Node): boolean {
  for (const requirement of labels) if (!meets(requirement, node.metadata.labels)) return false;
  for (const { key, operator, values } of fields) {
    const found = key === "metadata.name" ? node.metadata.name : "";
    if ((found === values[0]) !== (operator === "In")) return false;
  }
  return true;
}

export function matchesNodeTerms(terms: NodeTerms, node: Node): boolean {
  for (const term of terms) if (matchesNodeTerm(term, node)) return true;
  return false;
}

export function requiredNodeAffinityOf({ spec }: Pod): RequiredNodeAffinity {
  const required = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const entries = spec.nodeSelector === undefined ? [] : Object.entries(spec.nodeSelector);
  return {
    selector: entries.length === 0 ? null : entries,
    terms: required === undefined ? null : nodeTermsOf(required),
  };
}

export function matchesRequiredNodeAffinity({ selector, terms }: RequiredNodeAffinity, node: Node): boolean {
  if (selector !== null) {
    const { labels } = node.metadata;
    for (const [key, value] of selector) if (labelIn(labels, key) !== value) return false;
  }
  return terms === null || matchesNodeTerms(terms, node);
}

export function labelIn(labels: StringMap | undefined, key: string): string | undefined {
  return labels !== undefined && Object.hasOwn(labels, key) ? labels[key] : undefined;
}
