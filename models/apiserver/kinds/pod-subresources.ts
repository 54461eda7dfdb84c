/** The subresources `resize` and `ephemeralcontainers` of a pod (core/pod/strategy.go; core/validation). */

import { deepEqual } from "../../machinery/equality.ts";
import type { Container, Pod, PodSpec, ResourceRequirements } from "../../machinery/kinds/index.ts";
import { qosClass } from "../../machinery/pods.ts";
import { type KindRules, withMetaForStatus } from "./base.ts";
import { type Errors, forbidden, invalid } from "./fields.ts";
import { taking } from "./fill.ts";
import { isOfWindows } from "./security.ts";

const LISTS = ["containers", "initContainers"] as const;

/** The refusal of a resize if the kubelet reports no resources for its containers. No simulated kubelet does. */
export const NO_RESIZE_SUPPORT = "Pod running on node without support for resize";

/**
 * Returns the rules for the `resize` and `ephemeralcontainers` subresources of a pod.
 *
 * @param validatePod validates a whole pod
 */
export function podSubresources(
  validatePod: (pod: Pod, errors: Errors) => void,
): NonNullable<KindRules<Pod>["subresources"]> {
  return {
    ephemeralcontainers: {
      update: (pod, old) => withSpec(pod, old, taking(old.spec, pod.spec, ["ephemeralContainers"])),
      validate(pod, old, errors) {
        validatePod(pod, errors);
        validateOnlyAdded(pod, old, errors);
      },
    },
    resize: {
      update: (pod, old) => withSpec(pod, old, resized(pod.spec, old.spec)),
      validate(pod, old, errors) {
        validatePod(pod, errors);
        validateResize(pod, old, errors);
      },
    },
  };
}

function withSpec(pod: Pod, old: Pod, spec: PodSpec): Pod {
  return { ...old, metadata: withMetaForStatus(pod, old).metadata, spec };
}

function ephemeralOf({ spec }: Pod): readonly Container[] {
  return (spec as { readonly ephemeralContainers?: readonly Container[] }).ephemeralContainers ?? [];
}

/**
 * Checks that an update only adds ephemeral containers, and neither changes nor removes existing ones
 * (ValidatePodEphemeralContainersUpdate).
 */
function validateOnlyAdded(pod: Pod, old: Pod, errors: Errors): void {
  for (const before of ephemeralOf(old)) {
    const now = ephemeralOf(pod).find(({ name }) => name === before.name);
    const what = now === undefined ? "removed" : "changed";
    if (!deepEqual(now, before))
      errors.push(
        forbidden(
          "spec.ephemeralContainers",
          `existing ephemeral containers ${JSON.stringify(before.name)} may not be ${what}\n`,
        ),
      );
  }
}

function hasSameContainers(spec: PodSpec, old: PodSpec): boolean {
  const names = (containers: readonly Container[] = []) => containers.map(({ name }) => name);
  return LISTS.every((list) => deepEqual(names(spec[list]), names(old[list])));
}

/**
 * Returns the old pod spec with the resources and resize policies of the new one. A new spec with different containers
 * is returned unchanged, so that validation rejects it (dropNonResizeUpdates).
 */
function resized(spec: PodSpec, old: PodSpec): PodSpec {
  if (!hasSameContainers(spec, old)) return spec;
  const lists = LISTS.filter((list) => old[list] !== undefined).map((list) => [
    list,
    old[list]!.map((container, index) => taking(container, spec[list]![index]!, ["resources", "resizePolicy"])),
  ]);
  return { ...taking(old, spec, ["resources"]), ...Object.fromEntries(lists) };
}

/**
 * Validates an in-place resize of a pod. Only the amounts of CPU and memory can change, and the pod's QoS class must
 * stay the same (ValidatePodResize).
 */
function validateResize(pod: Pod, old: Pod, errors: Errors): void {
  if (isOfWindows(old.spec)) {
    errors.push(forbidden("[]", "windows pods cannot be resized"));
    return;
  }
  if (qosClass(pod) !== qosClass(old))
    errors.push(invalid("spec", old.status?.qosClass, "Pod QOS Class may not change as a result of resizing"));
  const running = old.status?.containerStatuses?.find(({ state }) => state?.running !== undefined);
  if (running !== undefined && !("resources" in running)) errors.push(forbidden("spec", NO_RESIZE_SUPPORT));
  validateChange(pod.spec.resources, old.spec.resources, "spec.resources", errors);
  for (const list of LISTS) {
    const now = pod.spec[list] ?? [];
    const before = old.spec[list] ?? [];
    if (now.length !== before.length)
      errors.push(forbidden(`spec.${list}`, `${list} may not be added or removed on resize`));
    else
      now.forEach(({ name, resources }, index) => {
        const at = `spec.${list}[${index}]`;
        if (name === before[index]!.name)
          validateChange(resources, before[index]!.resources, `${at}.resources`, errors);
        else errors.push(forbidden(`${at}.name`, `${list} may not be renamed or reordered on resize`));
      });
  }
}

function validateChange(
  now: ResourceRequirements | undefined,
  old: ResourceRequirements | undefined,
  field: string,
  errors: Errors,
): void {
  for (const list of ["requests", "limits"] as const) {
    const after = now?.[list] ?? {};
    const before = old?.[list] ?? {};
    if (Object.keys(before).some((name) => !(name in after)))
      errors.push(forbidden(`${field}.${list}`, `resource ${list} cannot be removed`));
    if (!deepEqual(taking(after, before, ["cpu", "memory"]), before))
      errors.push(forbidden("spec", "only cpu and memory resources are mutable"));
  }
}
