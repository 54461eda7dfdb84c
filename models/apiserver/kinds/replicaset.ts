import type { ReplicaSet } from "../../machinery/kinds/index.ts";
import { type KindRules, specChanged } from "./base.ts";
import { validateNotNegative } from "./common.ts";
import { type Errors, invalid } from "./fields.ts";
import { filled, mapped } from "./fill.ts";
import { validateCounts, validateImmutable, validateSelectedTemplate } from "./pod-template.ts";
import { podTemplateDefaults } from "./stored-template.ts";
import { workloadWarnings } from "./warnings/pods.ts";

export const REPLICA_SET: KindRules<ReplicaSet> = {
  generation: specChanged,
  // The default is one replica (apps/v1 SetDefaults_ReplicaSet).
  defaults: (set) =>
    mapped(set, "spec", (spec) => mapped(filled(spec, { replicas: 1 }), "template", podTemplateDefaults)),
  create: (set) => ({ ...set, status: { replicas: 0 } }),
  validate: validateReplicaSet,
  validateSentStatus: validateCounts,
  warnings: workloadWarnings,
  validateUpdate: (set, old, errors) =>
    validateImmutable(set.spec.selector, old.spec.selector, "spec.selector", errors),
  validateStatus: validateReplicaSetStatus,
  fields: ({ status }) => ({ "status.replicas": String(status?.replicas ?? 0) }),
};

/** Checks the selector, the template and the number of replicas (apps/validation ValidateReplicaSetSpec). */
function validateReplicaSet(set: ReplicaSet, errors: Errors): void {
  const spec: Partial<ReplicaSet["spec"]> = set.spec ?? {};
  validateNotNegative(spec.replicas, "spec.replicas", errors);
  validateNotNegative(spec.minReadySeconds, "spec.minReadySeconds", errors);
  validateSelectedTemplate(spec, "ReplicaSet", errors);
}

/**
 * Validates the pod counts in a ReplicaSet's status. The fully labeled, ready and available counts must not exceed
 * `status.replicas` (apps/validation ValidateReplicaSetStatus).
 */
function validateReplicaSetStatus({ status }: ReplicaSet, _old: ReplicaSet, errors: Errors): void {
  if (status === undefined) return;
  const more = "cannot be greater than status.replicas";
  for (const name of ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"] as const)
    if ((status[name] ?? 0) > (status.replicas ?? 0)) errors.push(invalid(`status.${name}`, status[name], more));
  if ((status.availableReplicas ?? 0) > (status.readyReplicas ?? 0))
    errors.push(invalid("status.availableReplicas", status.availableReplicas, "cannot be greater than readyReplicas"));
}
