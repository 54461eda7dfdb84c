import { copyWith, memoized } from "../../kernel/index.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { ContainerStatus, NodeSelectorTerm, Pod, PodSpec, Toleration } from "../../machinery/kinds/index.ts";
import { isPodTerminal, qosClass } from "../../machinery/pods.ts";
import { mayRestartAll, restartsAfter } from "../../machinery/restarts.ts";
import { type KindRules, specChanged, withMetaOf } from "./base.ts";
import { type Errors, forbidden, invalid } from "./fields.ts";
import { mapped, mappedAt } from "./fill.ts";
import { withMergedLabelKeys } from "./label-keys.ts";
import { Place, top } from "./place.ts";
import {
  validateAnnotationUpdate,
  validatePodAnnotations,
  validateProfilesAgree,
  withAppArmorFields,
} from "./pod-annotations.ts";
import { podDefaults } from "./pod-defaults.ts";
import { validatePodSpec } from "./pod-spec.ts";
import { validateSentPodStatus, withKeptStatus } from "./pod-status.ts";
import { podSubresources } from "./pod-subresources.ts";
import { podWarnings } from "./warnings/pods.ts";

/** Applies the defaults of a pod's spec. Most writes of a pod change only its status, and keep the spec. */
const specDefaults = memoized((spec: PodSpec) => podDefaults(withPositiveGrace(spec)));

export const POD: KindRules<Pod> = {
  generation: specChanged,
  defaults: (pod) => mapped(pod, "spec", specDefaults),
  create: (pod) => newPod(withMergedLabelKeys(pod)),
  // An update of the status cannot change the owners (core/pod status strategy PrepareForUpdate).
  updateStatus: (pod, old) => withMetaOf(pod, old, "ownerReferences"),
  validate: validatePod,
  validateCreate: validateNewPod,
  validateUpdate: validatePodUpdate,
  validateStatus: validatePodStatusUpdate,
  validateSentStatus: validateSentPodStatus,
  subresources: podSubresources(validatePod),
  validateVersion: (_version, pod, _old, errors) => validateTokens(top(pod, errors).at("spec")),
  stamp: (pod, old, now) => (old === null ? withTimes(withAppArmorFields(pod), now) : withKeptStatus(pod, old)),
  warnings: (pod, old) => (old === null ? podWarnings(pod) : []),
  gracePeriodSeconds: podGracePeriodSeconds,
  allFields: ({ metadata, spec, status }) => ({
    "metadata.name": metadata.name,
    "metadata.namespace": metadata.namespace ?? "",
    "spec.nodeName": spec.nodeName ?? "",
    "spec.restartPolicy": spec.restartPolicy ?? "",
    "spec.schedulerName": spec.schedulerName ?? "",
    "spec.serviceAccountName": spec.serviceAccountName ?? "",
    "spec.hostNetwork": String(spec.hostNetwork ?? false),
    "status.phase": status?.phase ?? "",
    "status.podIP": status?.podIP ?? "",
    "status.nominatedNodeName": status?.nominatedNodeName ?? "",
  }),
};

/**
 * Validates a pod: its spec, plus the rules that do not apply to pod templates, such as no whitespace around image
 * names (core/validation validatePodMetadataAndSpec).
 */
function validatePod({ metadata, spec = { containers: [] } }: Pod, errors: Errors): void {
  validatePodSpec(spec, "spec", errors);
  for (const list of ["containers", "initContainers"] as const)
    (spec[list] ?? []).forEach(({ image = "" }, index) => {
      if (image !== image.trim())
        errors.push(invalid(`spec.${list}[${index}].image`, image, "must not have leading or trailing whitespace"));
    });
  if (spec.volumes === undefined) return;
  const volumes = new Place(spec.volumes, "spec.volumes", errors).items;
  const own = volumes
    .filter((volume) => volume.at("ephemeral").isSet)
    .map((volume) => `${metadata.name}-${volume.at("name").text}`);
  for (const volume of volumes) {
    if (volume.at("image").isSet) volume.at("image").at("reference").require();
    const claim = volume.at("persistentVolumeClaim").at("claimName");
    if (own.includes(claim.text)) claim.invalid("must not reference a PVC that gets created for an ephemeral volume");
  }
}

/**
 * Checks that a pod with a projected service account token names a service account. Only pods that clients send are
 * checked, because some simulations have no service accounts.
 */
function validateTokens(spec: Place): void {
  if (!spec.at("serviceAccountName").isEmpty) return;
  for (const volume of spec.at("volumes").items)
    for (const source of volume.at("projected").at("sources").items)
      if (source.at("serviceAccountToken").isSet)
        source.at("serviceAccountToken").forbid("must not be specified when serviceAccountName is not set");
}

function withTimes(pod: Pod, now: string): Pod {
  return mappedAt(pod, "status.conditions.*", (condition) => ({ ...condition, lastTransitionTime: now }));
}

/**
 * Runs the checks that apply only to a new pod. For example, it must have no ephemeral containers, and no node while it
 * has scheduling gates (core/validation ValidatePodCreate).
 */
function validateNewPod(pod: Pod, errors: Errors): void {
  const spec = new Place(pod.spec, "spec", errors);
  if (!spec.at("ephemeralContainers").isEmpty) spec.at("ephemeralContainers").forbid("cannot be set on create");
  if (pod.spec?.nodeName && (pod.spec.schedulingGates ?? []).length > 0)
    spec.at("nodeName").forbid("cannot be set until all schedulingGates have been cleared");
  if (pod.metadata.annotations === undefined) return;
  const annotations = new Place(pod.metadata.annotations, "metadata.annotations", errors);
  validatePodAnnotations(annotations, spec);
  validateProfilesAgree(annotations, spec);
}

/**
 * Replaces a negative termination grace period by 1 s. A template keeps the negative value until a pod is created from
 * it (Convert_v1_Pod_To_core_Pod).
 */
function withPositiveGrace(spec: PodSpec): PodSpec {
  return (spec.terminationGracePeriodSeconds ?? 0) < 0 ? { ...spec, terminationGracePeriodSeconds: 1 } : spec;
}

/**
 * Sets the initial status of a new pod: the phase Pending, its QoS class and, if it has scheduling gates, a
 * SchedulingGated condition (core/pod strategy PrepareForCreate).
 */
function newPod(pod: Pod): Pod {
  const status = { phase: "Pending" as const, qosClass: qosClass(pod) };
  if ((pod.spec.schedulingGates ?? []).length === 0) return copyWith(pod, { status });
  const condition = {
    type: "PodScheduled",
    status: "False" as const,
    reason: "SchedulingGated",
    message: "Scheduling is blocked due to non-empty scheduling gates",
  };
  return { ...pod, status: { ...status, conditions: [condition] } };
}

/**
 * Returns the grace period for deleting a pod: the requested one, or else the pod's own. Returns 0 for a pod that has
 * no node or has terminated (core/pod strategy CheckGracefulDelete).
 */
function podGracePeriodSeconds(pod: Pod, requested: number | null): number {
  const wanted = requested ?? pod.spec.terminationGracePeriodSeconds ?? 30;
  if (!pod.spec.nodeName) return 0;
  if (isPodTerminal(pod)) return 0;
  return wanted < 0 ? 1 : wanted;
}

const MUTABLE =
  "pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)";

/** Only a few fields of a pod can change (core/validation ValidatePodUpdate). */
function validatePodUpdate(pod: Pod, old: Pod, errors: Errors): void {
  if (pod.metadata.annotations !== old.metadata.annotations) validateAnnotationUpdate(top(pod, errors), old);
  if (pod.spec === old.spec) return;
  const before = errors.length;
  validateContainerCount(pod, old, errors);
  if (errors.length > before) return;
  validateActiveDeadline(pod.spec, old.spec, errors);
  validateGates(pod.spec, old.spec, errors);
  validateNewTolerations(pod.spec, old.spec, errors);
  if ((old.spec.schedulingGates ?? []).length > 0) validateGatedPod(pod.spec, old.spec, errors);
  if (!deepEqual(immutablePart(pod.spec, old.spec), immutablePart(old.spec, old.spec)))
    errors.push(forbidden("spec", MUTABLE));
}

function validateContainerCount(pod: Pod, old: Pod, errors: Errors): void {
  for (const list of ["containers", "initContainers"] as const)
    if ((pod.spec[list] ?? []).length !== (old.spec[list] ?? []).length)
      errors.push(forbidden(`spec.${list}`, "pod updates may not add or remove containers"));
}

/** Checks that a pod update neither increases nor removes `activeDeadlineSeconds` once it is set. */
function validateActiveDeadline(spec: PodSpec, old: PodSpec, errors: Errors): void {
  const before = old.activeDeadlineSeconds;
  const after = spec.activeDeadlineSeconds;
  if (before === undefined || after === before) return;
  if (after === undefined)
    errors.push(invalid("spec.activeDeadlineSeconds", after, "must not update from a positive integer to nil value"));
  else if (after > before)
    errors.push(invalid("spec.activeDeadlineSeconds", after, "must be less than or equal to previous value"));
}

/** Scheduling gates can be removed, but not added (validateOnlyDeletedSchedulingGates). */
function validateGates(spec: PodSpec, old: PodSpec, errors: Errors): void {
  const before = (old.schedulingGates ?? []).map(({ name }) => name);
  (spec.schedulingGates ?? []).forEach(({ name }, index) => {
    if (before.includes(name)) return;
    const message = `only deletion is allowed, but found new scheduling gate '${name}'`;
    errors.push(forbidden(`spec.schedulingGates[${index}].name`, message));
  });
}

const TERMS = "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms";

/**
 * While a pod has scheduling gates, its node selector and affinity can change, but only become stricter
 * (validateNodeSelectorMutation, validateNodeAffinityMutation).
 */
function validateGatedPod(spec: PodSpec, old: PodSpec, errors: Errors): void {
  const { nodeSelector = {} } = spec;
  if (Object.entries(old.nodeSelector ?? {}).some(([key, value]) => nodeSelector[key] !== value))
    errors.push(
      invalid(
        "spec.nodeSelector",
        nodeSelector,
        "only additions to spec.nodeSelector are allowed (no mutations or deletions)",
      ),
    );
  const before = requiredTerms(old);
  const after = requiredTerms(spec);
  if (before.length === 0) return;
  if (before.length !== after.length) {
    errors.push(invalid(TERMS, after, "no additions/deletions to non-empty NodeSelectorTerms list are allowed"));
    return;
  }
  before.forEach((term, index) => {
    if (!isNarrower(after[index]!, term))
      errors.push(
        invalid(`${TERMS}[${index}]`, after[index], "only additions are allowed (no mutations or deletions)"),
      );
  });
}

function requiredTerms({ affinity }: PodSpec): readonly NodeSelectorTerm[] {
  return affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
}

/**
 * Whether an updated node selector term only adds requirements to those of the old term. An empty term selects no node,
 * and cannot change (validateNodeSelectorTermHasOnlyAdditions).
 */
function isNarrower(term: NodeSelectorTerm, old: NodeSelectorTerm): boolean {
  const isEmpty = ({ matchExpressions = [], matchFields = [] }: NodeSelectorTerm) =>
    matchExpressions.length + matchFields.length === 0;
  if (isEmpty(old)) return isEmpty(term);
  return (["matchExpressions", "matchFields"] as const).every((list) => {
    const before = old[list] ?? [];
    return deepEqual((term[list] ?? []).slice(0, before.length), before);
  });
}

/** Tolerations can be added, but not removed. Only their duration can change (validateOnlyAddedTolerations). */
function validateNewTolerations(spec: PodSpec, old: PodSpec, errors: Errors): void {
  if (spec.tolerations === old.tolerations) return;
  const identity = ({ tolerationSeconds: _, ...rest }: Toleration) => rest;
  const now = spec.tolerations ?? [];
  for (const before of old.tolerations ?? [])
    if (!now.some((one) => deepEqual(identity(one), identity(before)))) {
      errors.push(
        forbidden("spec.tolerations", "existing toleration can not be modified except its tolerationSeconds"),
      );
      return;
    }
}

/**
 * Returns the immutable part of a pod spec for comparison with `old`. The fields that an update may change are removed
 * or reset to their old values.
 */
function immutablePart(spec: PodSpec, old: PodSpec): object {
  const { activeDeadlineSeconds: _, tolerations: __, schedulingGates: ___, ...rest } = spec;
  const images = (list: "containers" | "initContainers") =>
    (spec[list] ?? []).map((container, index) => ({ ...container, image: old[list]?.[index]?.image ?? "" }));
  const shortened = (old.terminationGracePeriodSeconds ?? 0) < 0 && spec.terminationGracePeriodSeconds === 1;
  return {
    ...rest,
    ...((old.schedulingGates ?? []).length > 0 ? { nodeSelector: null, affinity: podAffinity(spec) } : {}),
    containers: images("containers"),
    initContainers: images("initContainers"),
    terminationGracePeriodSeconds: shortened ? old.terminationGracePeriodSeconds : spec.terminationGracePeriodSeconds,
  };
}

/**
 * Returns a pod's affinity and anti-affinity to other pods. These cannot change, even while the pod has scheduling
 * gates.
 */
function podAffinity({ affinity }: PodSpec): object {
  const { nodeAffinity: _, ...rest } = affinity ?? {};
  return rest;
}

/** Checks an update of the status (core/validation ValidatePodStatusUpdate). */
function validatePodStatusUpdate(pod: Pod, old: Pod, errors: Errors): void {
  const status = pod.status ?? {};
  const before = old.status ?? {};
  validateTransitions(status.containerStatuses, before.containerStatuses, old.spec, "containers", errors);
  validateTransitions(status.initContainerStatuses, before.initContainerStatuses, old.spec, "initContainers", errors);
}

/**
 * Checks that a pod's status update does not report a terminated container as running or waiting again, unless the
 * container may restart (ValidateContainerStateTransition).
 */
function validateTransitions(
  statuses: readonly ContainerStatus[] | undefined,
  old: readonly ContainerStatus[] | undefined,
  spec: PodSpec,
  list: "containers" | "initContainers",
  errors: Errors,
): void {
  if (statuses === old) return;
  (old ?? []).forEach(({ name, state }, index) => {
    const ended = state?.terminated;
    if (ended === undefined) return;
    const after = statuses?.find((status) => status.name === name)?.state;
    if (after === undefined || after.terminated !== undefined) return;
    const container = spec[list]?.find((one) => one.name === name);
    if (container !== undefined && restartsAfter(spec, container, ended.exitCode)) return;
    if (mayRestartAll(spec)) return;
    const field = list === "containers" ? "status.containerStatuses" : "status.initContainerStatuses";
    errors.push(forbidden(`${field}[${index}].state`, "may not be transitioned to non-terminated state"));
  });
}
