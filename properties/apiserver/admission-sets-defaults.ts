import type { KubeObject, PersistentVolumeClaim, Pod, PodAffinityTerm } from "../../models/machinery/kinds/index.ts";
import { CLAIM_PROTECTION_FINALIZER, NOT_READY_TAINT, UNREACHABLE_TAINT } from "../../models/machinery/well-known.ts";
import { describeMismatch, findMismatch } from "../../src/engine/checkers/mismatch.ts";
import { type Policies, withDefaults } from "../cluster/admission.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containersOf } from "../cluster/containers.ts";
import { keyOf, podAffinityTermsOf, same } from "../cluster/objects.ts";
import { milliOf } from "../cluster/quota-usage.ts";
import { admissionListenersOf } from "./admissions.ts";

export const admissionSetsDefaults: ClusterProperty = {
  id: "apiserver/admission-sets-defaults",
  kind: "always",
  components: ["apiserver"],
  summary:
    "A new pod or claim gets the default resources, classes, tolerations, label keys and protection, and keeps what it states itself.",
  source:
    "kubernetes reference, Admission Control: LimitRanger, Priority, DefaultStorageClass, DefaultTolerationSeconds, StorageObjectInUseProtection; pkg/registry/core/pod/strategy.go, mutatePodAffinity",
  monitor(context) {
    admissionListenersOf(context).push(({ request, response, policies }) => {
      if (response.kind !== "object" || !["pods", "persistentvolumeclaims"].includes(request.resource)) return;
      const differences = policies.map((known) => differenceOf(known, request.object, response.object));
      if (!differences.includes(null))
        context.violate(`the new ${response.object.kind} ${keyOf(response.object)} has ${differences[0]}`);
    });
    return callLedgerOf(context).with();
  },
};

function differenceOf(policies: Policies, sent: KubeObject, stored: KubeObject): string | null {
  const due = withDefaults(policies, sent);
  if (stored.kind === "Pod")
    return podDifference(policies, due as Pod, stored as Pod) ?? selectorDifference(sent as Pod, stored as Pod);
  const [wanted, given] = [due, stored].map((claim) => (claim as PersistentVolumeClaim).spec.storageClassName);
  if (wanted !== given) return `the wrong ${describeMismatch("storageClassName", wanted, given)}`;
  return stored.metadata.finalizers?.includes(CLAIM_PROTECTION_FINALIZER) ? null : "no protection";
}

function podDifference({ priorityClasses }: Policies, due: Pod, stored: Pod): string | null {
  const given = containersOf(stored.spec);
  for (const [i, { name, resources }] of containersOf(due.spec).entries())
    for (const side of ["requests", "limits"] as const)
      if (!same(amountsOf(resources?.[side]), amountsOf(given[i]?.resources?.[side])))
        return `for container ${name} the wrong ${describeMismatch(side, resources?.[side], given[i]?.resources?.[side])}`;
  const { priorityClassName = "", priority = 0, preemptionPolicy = "PreemptLowerPriority" } = stored.spec;
  if (priorityClassName !== due.spec.priorityClassName)
    return `the wrong ${describeMismatch("priorityClassName", due.spec.priorityClassName, priorityClassName)}`;
  const own = priorityClasses.find(({ metadata }) => metadata.name === priorityClassName);
  const isBuiltIn = own === undefined && priorityClassName !== "";
  const ofClass = { priority: own?.value ?? 0, preemptionPolicy: own?.preemptionPolicy ?? "PreemptLowerPriority" };
  const wrong = isBuiltIn ? null : findMismatch("", ofClass, { priority, preemptionPolicy });
  if (wrong !== null) return `the wrong ${wrong}`;
  // A runtime class merges its own tolerations into these.
  if ("runtimeClassName" in due.spec) return null;
  const { tolerations = [] } = due.spec;
  const added = [NOT_READY_TAINT, UNREACHABLE_TAINT]
    .filter(
      (taint) =>
        !tolerations.some(({ key, effect }) => (key || taint) === taint && (effect || "NoExecute") === "NoExecute"),
    )
    .map((key) => ({ key, operator: "Exists", effect: "NoExecute", tolerationSeconds: 300 }));
  const defaults = stored.spec.tolerations?.slice(tolerations.length) ?? [];
  return same(defaults, added) ? null : `the wrong default ${describeMismatch("tolerations", added, defaults)}`;
}

/**
 * Describes the first wrong label selector in a stored pod, or returns null. Admission must add a requirement to the
 * selector of each affinity term and spread constraint for each of its label keys that the pod has.
 */
function selectorDifference(sent: Pod, stored: Pod): string | null {
  const { labels = {} } = stored.metadata;
  const added = (operator: string, keys: readonly string[] = []) =>
    keys.filter((key) => key in labels).map((key) => `${key} ${operator} ${labels[key]}`);
  const requirementsOf = (term?: Partial<PodAffinityTerm>) =>
    (term?.labelSelector?.matchExpressions ?? []).map(
      ({ key, operator, values = [] }) => `${key} ${operator} ${values}`,
    );
  const given = termsOf(stored);
  for (const [i, term] of termsOf(sent).entries()) {
    if (term.labelSelector === undefined) continue;
    const due = [
      ...requirementsOf(term),
      ...added("In", term.matchLabelKeys),
      ...added("NotIn", term.mismatchLabelKeys),
    ];
    if (!same(due, requirementsOf(given[i])))
      return `a selector with the wrong ${describeMismatch("matchExpressions", due, requirementsOf(given[i]))}`;
  }
  return null;
}

function termsOf(pod: Pod): readonly Partial<PodAffinityTerm>[] {
  return [...podAffinityTermsOf(pod), ...(pod.spec.topologySpreadConstraints ?? [])];
}

export function amountsOf(list: Readonly<Record<string, string | number>> = {}): object {
  return Object.fromEntries(Object.entries(list).map(([name, quantity]) => [name, milliOf(quantity)]));
}
