import type { Status } from "../../../machinery/api.ts";
import { deepEqual } from "../../../machinery/equality.ts";
import type { KubeObject } from "../../../machinery/kinds/index.ts";
import { forbidden, invalid } from "../../../machinery/status.ts";
import type { AdmissionContext, AdmissionPlugin } from "../../strategy.ts";
import { type CheckedPod, containersOf } from "./pod.ts";
import { LEVELS, policyOf, type Standard, violationsOf } from "./standards.ts";

const TEMPLATE = ["spec", "template"];

/** The field path of the pod or pod template in the objects of each resource. */
const POD_PATHS: ReadonlyMap<string, readonly string[]> = new Map([
  ["pods", []],
  ["podtemplates", ["template"]],
  ["replicationcontrollers", TEMPLATE],
  ["replicasets", TEMPLATE],
  ["deployments", TEMPLATE],
  ["statefulsets", TEMPLATE],
  ["daemonsets", TEMPLATE],
  ["jobs", TEMPLATE],
  ["cronjobs", ["spec", "jobTemplate", ...TEMPLATE]],
]);

/**
 * Refuses pods that break the standard which their namespace enforces. Workloads only get a warning
 * (pod-security-admission admission/admission.go).
 */
export const podSecurity: AdmissionPlugin = {
  name: "PodSecurity",
  validate(context, request, object, old) {
    if (object === null || !("subresource" in request)) return null;
    const { resource, subresource, namespace } = request;
    if (subresource !== "" && subresource !== "ephemeralcontainers") return null;
    if (resource === "namespaces") return namespaceRefusal(context, object, old);
    const path = POD_PATHS.get(resource);
    if (path === undefined) return null;
    const pod = path.reduce<unknown>((at, key) => (at as Record<string, unknown> | undefined)?.[key], object);
    const isPod = resource === "pods";
    if (pod === undefined || (isPod && old !== null && hasSameImages(object, old))) return null;
    const { enforce, warn } = policyOf(context.get("namespaces", "", namespace)?.metadata.labels);
    const broken = isPod ? describe(enforce, pod as CheckedPod) : null;
    if (broken !== null) return forbidden(resource, object.metadata.name, `violates ${broken}`);
    const warning = describe(warn, pod as CheckedPod);
    if (warning !== null) context.warn?.(`would violate ${warning}`);
    return null;
  },
};

/**
 * Whether an update leaves all container images unchanged. An existing pod is checked again only if its images change.
 */
function hasSameImages(pod: CheckedPod, old: CheckedPod): boolean {
  const images = (one: CheckedPod) => containersOf(one).map(({ image = "" }) => image);
  return deepEqual(images(pod), images(old));
}

function describe(standard: Standard, pod: CheckedPod): string | null {
  const violations = violationsOf(standard, pod).map(({ reason, detail }) => `${reason} (${detail})`);
  return violations.length === 0 ? null : `PodSecurity ${nameOf(standard)}: ${violations.join(", ")}`;
}

function nameOf({ level, version }: Standard): string {
  return `"${level}:${version}"`;
}

/**
 * Returns an Invalid status if a namespace's Pod Security labels are not valid, or null. A change to a stricter
 * standard does not affect existing pods, but produces warnings about those that violate it.
 */
function namespaceRefusal(context: AdmissionContext, { metadata }: KubeObject, old: KubeObject | null): Status | null {
  const { enforce, errors } = policyOf(metadata.labels);
  const before = policyOf(old?.metadata.labels);
  if (errors.length > 0 && !deepEqual(errors, before.errors))
    return invalid("namespaces", "Namespace", metadata.name, errors);
  const isRelaxed =
    enforce.version === before.enforce.version && LEVELS.indexOf(enforce.level) <= LEVELS.indexOf(before.enforce.level);
  if (old !== null && !isRelaxed) warnOfPods(context, metadata.name, enforce);
  return null;
}

function warnOfPods(context: AdmissionContext, namespace: string, standard: Standard): void {
  const byReasons = new Map<string, string[]>();
  for (const pod of context.list("pods", namespace)) {
    const reasons = violationsOf(standard, pod)
      .map(({ reason }) => reason)
      .join(", ");
    if (reasons !== "") byReasons.set(reasons, [...(byReasons.get(reasons) ?? []), pod.metadata.name]);
  }
  if (byReasons.size === 0) return;
  context.warn?.(
    `existing pods in namespace "${namespace}" violate the new PodSecurity enforce level ${nameOf(standard)}`,
  );
  const warnings = [...byReasons].map(([reasons, [first, ...others]]) => {
    const more = others.length === 0 ? "" : ` (and ${others.length} other ${others.length === 1 ? "pod" : "pods"})`;
    return `${first}${more}: ${reasons}`;
  });
  for (const warning of warnings.sort()) context.warn?.(warning);
}
