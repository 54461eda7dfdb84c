import type { ReplicationController } from "../../machinery/kinds/index.ts";
import { withMeta } from "../../machinery/meta.ts";
import { type KindRules, specChanged } from "./base.ts";
import { validateNotNegative } from "./common.ts";
import { type Errors, invalid, required } from "./fields.ts";
import { filled, mapped } from "./fill.ts";
import { validateLastingTemplate } from "./pod-template.ts";
import { podTemplateDefaults } from "./stored-template.ts";
import { workloadWarnings } from "./warnings/pods.ts";

type Spec = Partial<ReplicationController["spec"]>;

export const REPLICATION_CONTROLLER: KindRules<ReplicationController> = {
  generation: specChanged,
  defaults,
  create: (controller) => ({ ...controller, status: { replicas: 0 } }),
  validate,
  validateStatus,
  warnings: workloadWarnings,
  // In the core group, for compatibility (registry/core/replicationcontroller, DefaultGarbageCollectionPolicy).
  defaultPropagation: "Orphan",
  fields: ({ status }) => ({ "status.replicas": String(status?.replicas ?? 0) }),
};

function isEmpty(labels: object | undefined): boolean {
  return Object.keys(labels ?? {}).length === 0;
}

/**
 * Applies the defaults of a ReplicationController. Its selector and its own labels default to the labels of its
 * template (SetDefaults_ReplicationController).
 */
function defaults(given: ReplicationController): ReplicationController {
  const spec = mapped(filled(given.spec ?? {}, { replicas: 1 }), "template", podTemplateDefaults);
  const labels = (spec as Spec).template?.metadata?.labels;
  if (labels === undefined) return { ...given, spec };
  const controller = { ...given, spec: isEmpty(spec.selector) ? { ...spec, selector: labels } : spec };
  return isEmpty(given.metadata.labels) ? withMeta(controller, { labels }) : controller;
}

/**
 * Validates the spec of a ReplicationController. Unlike the selector of a ReplicaSet, its selector may change
 * (core/validation ValidateReplicationControllerSpec).
 */
function validate(controller: ReplicationController, errors: Errors): void {
  const { minReadySeconds, selector = {}, replicas, template }: Spec = controller.spec ?? {};
  validateNotNegative(minReadySeconds, "spec.minReadySeconds", errors);
  if (isEmpty(selector)) errors.push(required("spec.selector"));
  validateNotNegative(replicas, "spec.replicas", errors);
  if (template === undefined) {
    errors.push(required("spec.template"));
    return;
  }
  const labels = template.metadata?.labels ?? {};
  if (Object.keys(selector).some((key) => labels[key] !== selector[key]))
    errors.push(invalid("spec.template.metadata.labels", labels, "`selector` does not match template `labels`"));
  validateLastingTemplate(template, "ReplicationController", errors);
}

const PARTS = ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"] as const;

/**
 * Validates the pod counts in a ReplicationController's status. None may be negative or exceed `status.replicas`
 * (core/validation ValidateReplicationControllerStatus).
 */
function validateStatus({ status }: ReplicationController, _old: ReplicationController, errors: Errors): void {
  if (status === undefined) return;
  for (const name of ["replicas", ...PARTS, "observedGeneration"] as const)
    validateNotNegative(status[name], `status.${name}`, errors);
  for (const name of PARTS)
    if ((status[name] ?? 0) > (status.replicas ?? 0))
      errors.push(invalid(`status.${name}`, status[name] ?? 0, "cannot be greater than status.replicas"));
  const { availableReplicas = 0, readyReplicas = 0 } = status;
  if (availableReplicas > readyReplicas)
    errors.push(invalid("status.availableReplicas", availableReplicas, "cannot be greater than readyReplicas"));
}
