import type { Container, PodSpec, PodTemplateSpec } from "../../machinery/kinds/index.ts";
import { validateChoice, validateOneOf } from "./common.ts";
import { type Surroundings, validateContainers, validateEphemeralContainers, validateResources } from "./containers.ts";
import { type Errors, forbidden, invalidAll, required } from "./fields.ts";
import { validateAnnotations, validateLabels } from "./meta.ts";
import { dnsLabel, dnsSubdomain, qualifiedName } from "./names.ts";
import { Place, top } from "./place.ts";
import { validatePodAnnotations, validateProfilesAgree } from "./pod-annotations.ts";
import { validateFileVariables, validatePodOptions } from "./pod-options.ts";
import { validateScheduling } from "./scheduling.ts";
import { validatePodSecurity } from "./security.ts";
import { validateVolumes } from "./volumes.ts";

const RESTART_POLICIES = ["Always", "OnFailure", "Never"];
const REFERENCES = ["serviceAccountName", "nodeName", "priorityClassName"] as const;
const DNS_POLICIES = ["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"];

/**
 * Checks a pod spec with its containers, volumes and scheduling rules (core/validation ValidatePodSpec).
 *
 * @param claims the names of a StatefulSet's claim templates, which containers may mount like the pod's own volumes
 */
export function validatePodSpec(spec: PodSpec, field: string, errors: Errors, claims?: readonly string[]): void {
  const own = validateVolumes(spec.volumes ?? [], `${field}.volumes`, errors);
  const volumes = claims === undefined ? own : new Set([...own, ...claims]);
  const around: Surroundings = { volumes, names: new Set(), spec };
  const containers = spec.containers ?? [];
  if (containers.length === 0) errors.push(required(`${field}.containers`));
  validateContainers(containers, `${field}.containers`, around, false, errors);
  validateContainers(spec.initContainers ?? [], `${field}.initContainers`, around, true, errors);
  const whole = new Place(spec, field, errors);
  if ("ephemeralContainers" in spec) validateEphemeralContainers(whole.at("ephemeralContainers"), around);
  validateChoice(spec.restartPolicy, RESTART_POLICIES, `${field}.restartPolicy`, errors);
  validateChoice(spec.dnsPolicy, DNS_POLICIES, `${field}.dnsPolicy`, errors);
  validateScheduling(spec, field, errors);
  validateNames(spec, field, errors);
  if (spec.activeDeadlineSeconds !== undefined) whole.at("activeDeadlineSeconds").between(1, 2 ** 31 - 1);
  if (spec.overhead !== undefined) validateResources({ limits: spec.overhead }, `${field}.overhead`, errors);
  validatePodOptions(whole);
  if (hasSecuritySettings(spec)) validatePodSecurity(whole);
  if (containersOf(spec).some(({ env }) => env !== undefined)) validateFileVariables(whole);
  (spec.readinessGates ?? []).forEach(({ conditionType }, index) => {
    const at = `${field}.readinessGates[${index}].conditionType`;
    invalidAll(errors, at, conditionType ?? "", qualifiedName(conditionType ?? ""));
  });
  if (spec.hostNetwork === true) validateHostNetwork(whole);
}

function containersOf({ containers = [], initContainers = [] }: PodSpec): readonly Container[] {
  return initContainers.length === 0 ? containers : [...initContainers, ...containers];
}

/** Whether a pod spec has any security settings that need validation. Most pods have none. */
function hasSecuritySettings(spec: PodSpec): boolean {
  if ("os" in spec || "hostUsers" in spec || "shareProcessNamespace" in spec) return true;
  return (
    !top(spec).at("securityContext").isEmpty || containersOf(spec).some((container) => "securityContext" in container)
  );
}

function validateNames(spec: PodSpec, field: string, errors: Errors): void {
  for (const name of REFERENCES)
    if (spec[name]) invalidAll(errors, `${field}.${name}`, spec[name], dnsSubdomain(spec[name]));
  if (spec.hostname) invalidAll(errors, `${field}.hostname`, spec.hostname, dnsLabel(spec.hostname));
  if (spec.subdomain) invalidAll(errors, `${field}.subdomain`, spec.subdomain, dnsLabel(spec.subdomain));
  validateOneOf(spec.preemptionPolicy, ["Never", "PreemptLowerPriority"], `${field}.preemptionPolicy`, errors);
}

/** Checks that `hostPort` equals `containerPort` in a pod that uses the host network (validateHostNetwork). */
function validateHostNetwork(spec: Place): void {
  for (const port of spec.at("containers").items.flatMap((container) => container.at("ports").items))
    if (port.at("hostPort").isSet && port.at("hostPort").value !== port.at("containerPort").value)
      port.at("hostPort").invalid("must match `containerPort` when `hostNetwork` is true");
}

/** Checks the metadata and the spec of a pod template (core/validation ValidatePodTemplateSpec). */
export function validatePodTemplate(
  template: PodTemplateSpec | undefined,
  field: string,
  errors: Errors,
  claims?: readonly string[],
): void {
  const meta = template?.metadata;
  validateLabels(meta?.labels, `${field}.labels`, errors);
  validateAnnotations(meta?.annotations, `${field}.annotations`, errors);
  const spec = template?.spec ?? { containers: [] };
  if (meta?.annotations !== undefined) {
    const places = [
      new Place(meta.annotations, `${field}.annotations`, errors),
      new Place(spec, `${field}.spec`, errors),
    ] as const;
    validatePodAnnotations(...places);
    validateProfilesAgree(...places);
  }
  validatePodSpec(spec, `${field}.spec`, errors, claims);
  if ((spec as { ephemeralContainers?: readonly unknown[] }).ephemeralContainers?.length)
    errors.push(forbidden(`${field}.spec.ephemeralContainers`, "ephemeral containers not allowed in pod template"));
}
