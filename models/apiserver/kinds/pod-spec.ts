import type { Container, PodSpec, PodTemplateSpec } from "../../machinery/kinds/index.ts";
import { validateOneOf } from "./common.ts";
import { type Surroundings, validateContainers, validateEphemeralContainers, validateResources } from "./containers.ts";
import { type Errors, forbidden, invalid, invalidAll, required } from "./fields.ts";
import { validateAnnotations, validateLabels } from "./meta.ts";
import { dnsLabel, dnsSubdomain, qualifiedName } from "./names.ts";
import { Place, top } from "./place.ts";
import { validatePodAnnotations, validateProfilesAgree } from "./pod-annotations.ts";
import { validateFileVariables, validatePodOptions } from "./pod-options.ts";
import { validateScheduling } from "./scheduling.ts";
import { validatePodSecurity } from "./security.ts";
import { validateVolumes } from "./volumes.ts";

const RESTART_POLICIES = ["Always", "OnFailure", "Never"];
const DNS_POLICIES = ["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"];

/** Options for validating a pod spec that depend on the kind of object that contains it. */
export interface PodSpecPlace {
  /**
   * The names of volumes that containers may mount although the pod spec does not list them: those from a StatefulSet's
   * `volumeClaimTemplates`.
   */
  readonly volumes?: readonly string[];
}

/** Checks a pod spec with its containers, volumes and scheduling rules (core/validation ValidatePodSpec). */
export function validatePodSpec(spec: PodSpec, field: string, errors: Errors, place: PodSpecPlace = {}): void {
  const own = validateVolumes(spec.volumes ?? [], `${field}.volumes`, errors);
  const around: Surroundings = {
    volumes: place.volumes === undefined ? own : new Set([...own, ...place.volumes]),
    names: new Set<string>(),
    graceSeconds: spec.terminationGracePeriodSeconds,
    spec,
  };
  const containers = spec.containers ?? [];
  if (containers.length === 0) errors.push(required(`${field}.containers`));
  validateContainers(containers, `${field}.containers`, around, false, errors);
  validateContainers(spec.initContainers ?? [], `${field}.initContainers`, around, true, errors);
  const whole = new Place(spec, field, errors);
  if ("ephemeralContainers" in spec) validateEphemeralContainers(whole.at("ephemeralContainers"), around);
  if (!spec.restartPolicy) errors.push(required(`${field}.restartPolicy`));
  else validateOneOf(spec.restartPolicy, RESTART_POLICIES, `${field}.restartPolicy`, errors);
  if (!spec.dnsPolicy) errors.push(required(`${field}.dnsPolicy`));
  else validateOneOf(spec.dnsPolicy, DNS_POLICIES, `${field}.dnsPolicy`, errors);
  validateScheduling(spec, field, errors);
  validateNames(spec, field, errors);
  validateTimes(spec, field, errors);
  if (spec.overhead !== undefined) validateResources({ limits: spec.overhead }, `${field}.overhead`, errors);
  validatePodOptions(whole);
  if (hasSecuritySettings(spec)) validatePodSecurity(whole);
  if (containersOf(spec).some(({ env }) => env !== undefined)) validateFileVariables(whole);
  (spec.readinessGates ?? []).forEach(({ conditionType }, index) => {
    const at = `${field}.readinessGates[${index}].conditionType`;
    invalidAll(errors, at, conditionType ?? "", qualifiedName(conditionType ?? ""));
  });
  validateHostNetwork(spec, field, errors);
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
  const check = (name: "serviceAccountName" | "nodeName" | "priorityClassName" | "schedulerName") => {
    const value = spec[name];
    if (value) invalidAll(errors, `${field}.${name}`, value, dnsSubdomain(value));
  };
  check("serviceAccountName");
  check("nodeName");
  check("priorityClassName");
  if (spec.hostname) invalidAll(errors, `${field}.hostname`, spec.hostname, dnsLabel(spec.hostname));
  if (spec.subdomain) invalidAll(errors, `${field}.subdomain`, spec.subdomain, dnsLabel(spec.subdomain));
  validateOneOf(spec.preemptionPolicy, ["Never", "PreemptLowerPriority"], `${field}.preemptionPolicy`, errors);
}

function validateTimes(spec: PodSpec, field: string, errors: Errors): void {
  const deadline = spec.activeDeadlineSeconds;
  if (deadline !== undefined && (deadline < 1 || deadline > 2147483647))
    errors.push(invalid(`${field}.activeDeadlineSeconds`, deadline, "must be between 1 and 2147483647, inclusive"));
}

/** Checks that `hostPort` equals `containerPort` in a pod that uses the host network (validateHostNetwork). */
function validateHostNetwork(spec: PodSpec, field: string, errors: Errors): void {
  if (spec.hostNetwork !== true) return;
  (spec.containers ?? []).forEach((container, index) => {
    (container.ports ?? []).forEach((port, place) => {
      if (port.hostPort !== undefined && port.hostPort !== port.containerPort)
        errors.push(
          invalid(
            `${field}.containers[${index}].ports[${place}].hostPort`,
            port.hostPort,
            "must match `containerPort` when `hostNetwork` is true",
          ),
        );
    });
  });
}

/** Checks the metadata and the spec of a pod template (core/validation ValidatePodTemplateSpec). */
export function validatePodTemplate(
  template: PodTemplateSpec | undefined,
  field: string,
  errors: Errors,
  place: PodSpecPlace = {},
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
  validatePodSpec(spec, `${field}.spec`, errors, place);
  if ((spec as { ephemeralContainers?: readonly unknown[] }).ephemeralContainers?.length)
    errors.push(forbidden(`${field}.spec.ephemeralContainers`, "ephemeral containers not allowed in pod template"));
}
