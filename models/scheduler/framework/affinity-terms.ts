/** The terms of pod affinity, parsed (kubernetes pkg/scheduler/framework/types.go, AffinityTerm). */
import type { LabelSelector, Namespace, Pod, PodAffinityTerm, StringMap } from "../../machinery/kinds/index.ts";
import { matchesLabels, type Requirement, type Selector, selectorOf } from "../../machinery/selectors.ts";
import type { Lister } from "./listers.ts";
import { isEmptySelector, selectorError } from "./selectors.ts";

export interface AffinityTerm {
  /** The namespaces that the term applies to, sorted and without duplicates. */
  readonly namespaces: readonly string[];
  readonly namespaceSelector: Selector;
  readonly selector: Selector;
  readonly topologyKey: string;
  /** The weight of a preferred term; 0 for a required term. */
  readonly weight: number;
}

export interface AffinityTerms {
  readonly requiredAffinity: readonly AffinityTerm[];
  readonly requiredAntiAffinity: readonly AffinityTerm[];
  readonly preferredAffinity: readonly AffinityTerm[];
  readonly preferredAntiAffinity: readonly AffinityTerm[];
}

type WeightedTerm = { readonly podAffinityTerm: PodAffinityTerm; readonly weight: number };

const NONE: readonly AffinityTerm[] = Object.freeze([]);

export const NO_TERMS: AffinityTerms = Object.freeze({
  requiredAffinity: NONE,
  requiredAntiAffinity: NONE,
  preferredAffinity: NONE,
  preferredAntiAffinity: NONE,
});

/**
 * Parses the affinity terms of a pod (types.go, PodInfo.Update). A list that cannot be parsed becomes empty, and the
 * result includes the parse error.
 */
export function affinityTermsOf(pod: Pod): { readonly terms: AffinityTerms; readonly flaw: string | null } {
  const { affinity } = pod.spec;
  const podAffinity = affinity?.podAffinity;
  const podAntiAffinity = affinity?.podAntiAffinity;
  if (podAffinity === undefined && podAntiAffinity === undefined) return { terms: NO_TERMS, flaw: null };
  const errors: string[] = [];
  const read = (name: string, terms: readonly WeightedTerm[] = []): readonly AffinityTerm[] => {
    if (terms.length === 0) return NONE;
    for (const { podAffinityTerm: term } of terms) {
      const error = selectorError(term.labelSelector) ?? selectorError(term.namespaceSelector);
      if (error === null) continue;
      errors.push(`${name}: ${error}`);
      return NONE;
    }
    return terms.map(({ podAffinityTerm, weight }) => affinityTermOf(pod, podAffinityTerm, weight));
  };
  const required = (rules: typeof podAffinity) =>
    rules?.requiredDuringSchedulingIgnoredDuringExecution?.map((podAffinityTerm) => ({ podAffinityTerm, weight: 0 }));
  const preferred = (rules: typeof podAffinity) => rules?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  const terms: AffinityTerms = {
    requiredAffinity: read("requiredAffinityTerms", required(podAffinity)),
    requiredAntiAffinity: read("requiredAntiAffinityTerms", required(podAntiAffinity)),
    preferredAffinity: read("preferredAffinityTerms", preferred(podAffinity)),
    preferredAntiAffinity: read("preferredAntiAffinityTerms", preferred(podAntiAffinity)),
  };
  if (errors.length === 0) return { terms, flaw: null };
  return { terms, flaw: errors.length === 1 ? errors[0]! : `[${errors.join(", ")}]` };
}

/**
 * Parses one affinity term. Without namespaces and without a namespace selector, it applies to the pod's own namespace
 * (types.go, newAffinityTerm).
 */
function affinityTermOf(pod: Pod, term: PodAffinityTerm, weight: number): AffinityTerm {
  const { namespaces, namespaceSelector, topologyKey } = term;
  const own = (namespaces === undefined || namespaces.length === 0) && namespaceSelector === undefined;
  return {
    namespaces: own ? [pod.metadata.namespace ?? ""] : [...new Set(namespaces)].sort(),
    namespaceSelector: selectorOf(namespaceSelector),
    selector: selectorOf(withLabelKeys(pod, term)),
    topologyKey,
    weight,
  };
}

/**
 * Merges matchLabelKeys and mismatchLabelKeys into the selector. The API server does so when it admits a pod
 * (pkg/registry/core/pod/strategy.go, applyMatchLabelKeysAndMismatchLabelKeys); a pod from a manifest needs it here.
 * Doing it twice changes nothing.
 */
function withLabelKeys(pod: Pod, term: PodAffinityTerm): LabelSelector | undefined {
  const { labelSelector, matchLabelKeys, mismatchLabelKeys } = term;
  if (labelSelector === undefined || (matchLabelKeys === undefined && mismatchLabelKeys === undefined))
    return labelSelector;
  const { labels } = pod.metadata;
  const requirements: Requirement[] = [];
  for (const key of matchLabelKeys ?? [])
    if (labels?.[key] !== undefined) requirements.push({ key, operator: "In", values: [labels[key]] });
  for (const key of mismatchLabelKeys ?? [])
    if (labels?.[key] !== undefined) requirements.push({ key, operator: "NotIn", values: [labels[key]] });
  const matchExpressions = [...(labelSelector.matchExpressions ?? []), ...requirements] as NonNullable<
    LabelSelector["matchExpressions"]
  >;
  return { ...labelSelector, matchExpressions };
}

export function matchesTerm(term: AffinityTerm, pod: Pod, namespaceLabels: StringMap | undefined): boolean {
  const isThere =
    term.namespaces.includes(pod.metadata.namespace ?? "") || matchesLabels(term.namespaceSelector, namespaceLabels);
  return isThere && matchesLabels(term.selector, pod.metadata.labels);
}

/**
 * Replaces the namespace selector by the names of the namespaces that it selects at present
 * (interpodaffinity/plugin.go, mergeAffinityTermNamespacesIfNotEmpty). An empty selector stays, because it selects all
 * namespaces.
 */
export function withNamespacesFound(term: AffinityTerm, namespaces: Lister<Namespace>): AffinityTerm {
  const { namespaceSelector } = term;
  if (namespaceSelector.nothing || isEmptySelector(namespaceSelector)) return term;
  const found = namespaces.list().filter((one) => matchesLabels(namespaceSelector, one.metadata.labels));
  return {
    ...term,
    namespaces: [...new Set([...term.namespaces, ...found.map((one) => one.metadata.name)])].sort(),
    namespaceSelector: selectorOf(undefined),
  };
}
