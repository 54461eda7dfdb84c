import { copyWith } from "../../kernel/index.ts";
import type { KubeObject, Pod, PriorityClass } from "../../machinery/kinds/index.ts";
import { ownField } from "../../machinery/meta.ts";
import { forbidden } from "../../machinery/status.ts";
import { SYSTEM_PRIORITY_CLASSES } from "../kinds/index.ts";
import type { AdmissionContext, AdmissionPlugin } from "../strategy.ts";
import { isCreateOf, refusedCreate } from "./creates.ts";

interface Priority {
  readonly className: string;
  readonly value: number;
  readonly preemptionPolicy: "PreemptLowerPriority" | "Never";
}

/** A pod has the priority of its priority class (kubernetes plugin/pkg/admission/priority/admission.go). */
export const priority: AdmissionPlugin = {
  name: "Priority",
  admit(context, request, object, old) {
    if (request.resource !== "pods" || !("subresource" in request) || request.subresource !== "" || object === null)
      return object;
    const pod = object as Pod;
    if (request.verb !== "create") return kept(pod, old as Pod | null);
    const found = priorityOf(context, pod);
    return found === null || isPrioritised(pod, found) ? object : prioritised(pod, found);
  },
  validate(context, request, object) {
    if (isCreateOf("pods", request) && object !== null) return podRefusal(context, object as Pod);
    if (request.resource === "priorityclasses" && object !== null)
      return classRefusal(context, object as PriorityClass);
    return null;
  },
};

/**
 * The Priority admission plugin with one more check: it rejects a pod whose preemption policy differs from that of its
 * PriorityClass, where `priority` just overwrites the policy.
 */
export const strictPriority: AdmissionPlugin = {
  ...priority,
  validate(context, request, object, old) {
    const refusal = priority.validate!(context, request, object, old);
    if (refusal !== null || !isCreateOf("pods", request)) return refusal;
    const [given, due] = [request.object, object].map((pod) => (pod as Pod).spec?.preemptionPolicy);
    if (!given || given === due) return null;
    const why = `the string value of PreemptionPolicy (${given}) must not be provided in pod spec; priority admission controller computed ${due} from the given PriorityClass name`;
    return refusedCreate(request, why);
  },
};

/**
 * Returns the priority of the class that the pod names, or else of the default class, or else 0. Returns null if the
 * named class does not exist (admitPod).
 */
function priorityOf(context: AdmissionContext, pod: Pod): Priority | null {
  const name = pod.spec.priorityClassName ?? "";
  if (name === "") return defaultPriority(context);
  const named = context.get("priorityclasses", "", name) as PriorityClass | null;
  if (named !== null) return ofClass(named);
  const value = ownField(SYSTEM_PRIORITY_CLASSES, name);
  return value === undefined ? null : { className: name, value, preemptionPolicy: "PreemptLowerPriority" };
}

function ofClass({ metadata, value, preemptionPolicy }: PriorityClass): Priority {
  return { className: metadata.name, value, preemptionPolicy: preemptionPolicy ?? "PreemptLowerPriority" };
}

/**
 * Returns the priority of the default PriorityClass, or 0 if there is none. If there are several, the one with the
 * lowest value is used (getDefaultPriority).
 */
function defaultPriority(context: AdmissionContext): Priority {
  let lowest: PriorityClass | null = null;
  for (const one of context.list("priorityclasses", "") as readonly PriorityClass[])
    if (one.globalDefault === true && (lowest === null || one.value < lowest.value)) lowest = one;
  return lowest === null ? { className: "", value: 0, preemptionPolicy: "PreemptLowerPriority" } : ofClass(lowest);
}

function isPrioritised(pod: Pod, { className, value, preemptionPolicy }: Priority): boolean {
  const { spec } = pod;
  return (
    (spec.priorityClassName ?? "") === className &&
    spec.priority === value &&
    spec.preemptionPolicy === preemptionPolicy
  );
}

function prioritised(pod: Pod, { className, value, preemptionPolicy }: Priority): KubeObject {
  // Keeps a priority that the client has set, so that `validate` sees and refuses it.
  const spec = copyWith(pod.spec, { priority: pod.spec.priority ?? value, preemptionPolicy });
  return { ...pod, spec: className === "" ? spec : { ...spec, priorityClassName: className } } as Pod;
}

/**
 * Copies the priority and the preemption policy from the old pod if an update omits the priority, because clients may
 * omit fields that admission has set.
 */
function kept(pod: Pod, old: Pod | null): KubeObject {
  const missing = old !== null && pod.spec?.priority === undefined && old.spec.priority !== undefined;
  if (!missing) return pod;
  const policy = pod.spec.preemptionPolicy ?? old.spec.preemptionPolicy;
  const spec = { ...pod.spec, priority: old.spec.priority! };
  return { ...pod, spec: policy === undefined ? spec : { ...spec, preemptionPolicy: policy } } as Pod;
}

function podRefusal(context: AdmissionContext, pod: Pod) {
  const found = priorityOf(context, pod);
  const { name } = pod.metadata;
  if (found === null)
    return forbidden("pods", name, `no PriorityClass with name ${pod.spec.priorityClassName} was found`);
  if (pod.spec.priority === undefined || pod.spec.priority === found.value) return null;
  return forbidden(
    "pods",
    name,
    `the integer value of priority (${pod.spec.priority}) must not be provided in pod spec; priority admission controller computed ${found.value} from the given PriorityClass name`,
  );
}

/** Returns a Forbidden status if `added` would be a second default PriorityClass, or null (validatePriorityClass). */
function classRefusal(context: AdmissionContext, added: PriorityClass) {
  if (added.globalDefault !== true) return null;
  const other = (context.list("priorityclasses", "") as readonly PriorityClass[]).find(
    ({ metadata, globalDefault }) => globalDefault === true && metadata.name !== added.metadata.name,
  );
  if (other === undefined) return null;
  return forbidden(
    "priorityclasses",
    added.metadata.name,
    `PriorityClass ${other.metadata.name} is already marked as default. Only one default can exist`,
  );
}
