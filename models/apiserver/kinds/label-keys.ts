/** `matchLabelKeys` and `mismatchLabelKeys` of a pod's affinity terms and spread constraints. */
import type { LabelSelector, Pod, PodAffinity, PodAffinityTerm, StringMap } from "../../machinery/kinds/index.ts";
import { structNamed } from "../../machinery/types/index.ts";
import { typeErrorsOf } from "./decoding.ts";
import { type Errors, forbidden, invalid, invalidAll } from "./fields.ts";
import { mapped, mappedList } from "./fill.ts";
import { qualifiedName } from "./names.ts";

type Keyed = Pick<PodAffinityTerm, "labelSelector" | "matchLabelKeys" | "mismatchLabelKeys">;

/**
 * Merges a new pod's values for `matchLabelKeys` and `mismatchLabelKeys` into its affinity and spread selectors, so
 * that later label changes do not affect them (core/pod/strategy.go, mutatePodAffinity,
 * mutateTopologySpreadConstraints).
 */
export function withMergedLabelKeys(pod: Pod): Pod {
  const { labels } = pod.metadata;
  if (labels === undefined || (pod.spec.affinity ?? pod.spec.topologySpreadConstraints) === undefined) return pod;
  if (typeErrorsOf(structNamed("core.v1.Pod"), pod).length > 0) return pod;
  const merge = <K extends Keyed>(keyed: K) => merged(keyed, labels);
  const mergeTerms = (affinity: PodAffinity) => {
    const required = mapped(affinity, "requiredDuringSchedulingIgnoredDuringExecution", (terms) =>
      mappedList(terms, merge),
    );
    return mapped(required, "preferredDuringSchedulingIgnoredDuringExecution", (terms) =>
      mappedList(terms, (weighted) => mapped(weighted, "podAffinityTerm", merge)),
    );
  };
  return mapped(pod, "spec", (spec) => {
    const withTerms = mapped(spec, "affinity", (affinity) =>
      mapped(mapped(affinity, "podAffinity", mergeTerms), "podAntiAffinity", mergeTerms),
    );
    return mapped(withTerms, "topologySpreadConstraints", (constraints) => mappedList(constraints, merge));
  });
}

/**
 * Adds a requirement to the label selector for each of `matchLabelKeys` and `mismatchLabelKeys`, with the value from
 * `labels`. Keys that are not in `labels` are ignored.
 */
function merged<K extends Keyed>(keyed: K, labels: StringMap): K {
  const requirements = (keys: readonly string[], operator: "In" | "NotIn") =>
    keys.filter((key) => Object.hasOwn(labels, key)).map((key) => ({ key, operator, values: [labels[key]!] }));
  const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } = keyed;
  const added = [...requirements(matchLabelKeys, "In"), ...requirements(mismatchLabelKeys, "NotIn")];
  if (added.length === 0 || labelSelector === undefined) return keyed;
  const matchExpressions = [...(labelSelector.matchExpressions ?? []), ...added];
  return { ...keyed, labelSelector: { ...labelSelector, matchExpressions } };
}

/**
 * Validates the `matchLabelKeys` and `mismatchLabelKeys` of an affinity term or a spread constraint. They need a label
 * selector, which they extend, and `matchLabelKeys` must not repeat its keys
 * (ValidateMatchLabelKeysAndMismatchLabelKeys).
 */
export function validateLabelKeys(keyed: Keyed, field: string, errors: Errors): void {
  const { labelSelector, matchLabelKeys = [], mismatchLabelKeys } = keyed;
  for (const name of ["matchLabelKeys", "mismatchLabelKeys"] as const) {
    const keys = keyed[name] ?? [];
    if (keys.length > 0 && labelSelector === undefined)
      errors.push(forbidden(`${field}.${name}`, "must not be specified when labelSelector is not set"));
    keys.forEach((key, i) => {
      invalidAll(errors, `${field}.${name}[${i}]`, key, qualifiedName(key));
    });
  }
  matchLabelKeys.forEach((key, i) => {
    if (isRepeated(labelSelector ?? {}, key))
      errors.push(invalid(`${field}[${i}]`, key, "exists in both matchLabelKeys and labelSelector"));
    if (mismatchLabelKeys?.includes(key))
      errors.push(invalid(`${field}.matchLabelKeys[${i}]`, key, "exists in both matchLabelKeys and mismatchLabelKeys"));
  });
}

/**
 * Whether a label key also appears in the selector as the user wrote it. A pod is validated after its label keys are
 * merged in, so one requirement for the key is expected.
 */
function isRepeated({ matchLabels = {}, matchExpressions = [] }: LabelSelector, key: string): boolean {
  return matchExpressions.filter((one) => one.key === key).length > (Object.hasOwn(matchLabels, key) ? 0 : 1);
}
