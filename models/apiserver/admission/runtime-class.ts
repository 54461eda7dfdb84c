/** Applies a RuntimeClass to its pods (kubernetes plugin/pkg/admission/runtimeclass/admission.go). */
import { deepEqual } from "../../machinery/equality.ts";
import type { KubeObject, Pod, PodSpec, ResourceList, StringMap, Toleration } from "../../machinery/kinds/index.ts";
import { compareQuantities } from "../../machinery/quantity.ts";
import type { AdmissionContext, AdmissionPlugin } from "../strategy.ts";
import { isCreateOf, refusedCreate } from "./creates.ts";

export const RUNTIME_CLASSES = "runtimeclasses.node.k8s.io";

interface RuntimeClass extends KubeObject {
  readonly overhead?: { readonly podFixed?: ResourceList };
  readonly scheduling?: { readonly nodeSelector?: StringMap; readonly tolerations?: readonly Toleration[] };
}

type ClassSpec = PodSpec & { readonly runtimeClassName?: string };

/**
 * The admission plugin that gives a new pod the overhead, the node selector and the tolerations of its RuntimeClass,
 * and rejects a pod that contradicts them.
 */
export const runtimeClass: AdmissionPlugin = {
  name: "RuntimeClass",
  admit(context, request, object) {
    const spec: ClassSpec | undefined = isCreateOf("pods", request) ? (object as Pod).spec : undefined;
    const chosen = spec === undefined ? null : classOf(context, spec);
    if (spec === undefined || chosen === null) return object;
    const { podFixed } = chosen.overhead ?? {};
    const { nodeSelector, tolerations: ofClass = [] } = chosen.scheduling ?? {};
    const tolerations = chosen.scheduling === undefined ? [] : [...(spec.tolerations ?? []), ...ofClass];
    const added = {
      ...(podFixed === undefined || Object.keys(spec.overhead ?? {}).length > 0 ? {} : { overhead: podFixed }),
      ...(nodeSelector === undefined ? {} : { nodeSelector: { ...nodeSelector, ...spec.nodeSelector } }),
      ...(tolerations.length === 0 ? {} : { tolerations: withoutRedundant(tolerations) }),
    };
    return { ...object, spec: { ...spec, ...added } } as Pod;
  },
  validate(context, request, object) {
    if (!isCreateOf("pods", request)) return null;
    const { spec } = object as Pod;
    const why = conflictOf(spec, classOf(context, spec));
    return why === null ? null : refusedCreate(request, why);
  },
};

function classOf(context: AdmissionContext, { runtimeClassName }: ClassSpec): RuntimeClass | null {
  return runtimeClassName === undefined ? null : context.get(RUNTIME_CLASSES, "", runtimeClassName);
}

function conflictOf({ runtimeClassName, overhead = {}, nodeSelector = {} }: ClassSpec, chosen: RuntimeClass | null) {
  if (runtimeClassName !== undefined && chosen === null)
    return `pod rejected: RuntimeClass "${runtimeClassName}" not found`;
  if (chosen?.overhead === undefined && Object.keys(overhead).length > 0)
    return "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead";
  if (!isSameResources(overhead, chosen?.overhead?.podFixed ?? {}))
    return "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead";
  for (const [key, value] of Object.entries(chosen?.scheduling?.nodeSelector ?? {})) {
    const own = nodeSelector[key] ?? value;
    if (own !== value)
      return `conflict: runtimeClass.scheduling.nodeSelector[${key}] = ${value}; pod.spec.nodeSelector[${key}] = ${own}`;
  }
  return null;
}

function isSameResources(one: ResourceList, two: ResourceList): boolean {
  const names = Object.keys(one);
  return (
    names.length === Object.keys(two).length &&
    names.every((name) => two[name] !== undefined && compareQuantities(one[name]!, two[name]) === 0)
  );
}

/** Leaves out each toleration that another one includes (kubernetes pkg/util/tolerations, MergeTolerations). */
function withoutRedundant(all: readonly Toleration[]): readonly Toleration[] {
  const kept: Toleration[] = [];
  for (const [i, toleration] of all.entries()) {
    const later = all.slice(i + 1).filter((other) => !deepEqual(other, toleration));
    if (![...kept, ...later].some((other) => includes(other, toleration))) kept.push(toleration);
  }
  return kept;
}

function includes(wide: Toleration, narrow: Toleration): boolean {
  if (deepEqual(wide, narrow)) return true;
  const { key = "", effect, operator, tolerationSeconds } = wide;
  if (key !== (narrow.key ?? "") && (key !== "" || operator !== "Exists")) return false;
  if (effect && effect !== narrow.effect) return false;
  const seconds = narrow.tolerationSeconds ?? Number.POSITIVE_INFINITY;
  if (effect === "NoExecute" && tolerationSeconds !== undefined && seconds > tolerationSeconds) return false;
  return operator === "Exists" || (narrow.operator === "Equal" && (narrow.value ?? "") === (wide.value ?? ""));
}
