import { deepEqual } from "../../machinery/equality.ts";
import type { Deployment, DeploymentSpec, DeploymentStrategy, IntOrString } from "../../machinery/kinds/index.ts";
import { type KindRules, specChanged, withMetaOf } from "./base.ts";
import { isZero, validateNotMoreThan100Percent, validateNotNegative, validatePositiveIntOrPercent } from "./common.ts";
import { type Errors, forbidden, invalid, notSupported, required } from "./fields.ts";
import { filled, mapped } from "./fill.ts";
import { validateCounts, validateImmutable, validateSelectedTemplate } from "./pod-template.ts";
import { podTemplateDefaults } from "./stored-template.ts";
import { workloadWarnings } from "./warnings/pods.ts";

export const DEPLOYMENT: KindRules<Deployment> = {
  // A change of the annotations also increases the generation (apps/deployment strategy PrepareForUpdate).
  generation: (deployment, old) =>
    specChanged(deployment, old) || !deepEqual(deployment.metadata.annotations ?? {}, old.metadata.annotations ?? {}),
  defaults: (deployment) => mapped(deployment, "spec", deploymentDefaults),
  create: (deployment) => ({ ...deployment, status: {} }),
  // An update of the status cannot change the labels (apps/deployment status strategy PrepareForUpdate).
  updateStatus: (deployment, old) => withMetaOf(deployment, old, "labels"),
  validate: validateDeployment,
  validateSentStatus: validateDeploymentStatus,
  warnings: workloadWarnings,
  validateUpdate: (deployment, old, errors) =>
    validateImmutable(deployment.spec.selector, old.spec.selector, "spec.selector", errors),
};

/**
 * Applies the defaults of a Deployment's spec, such as one replica, and a rolling update with 25% surge and 25%
 * unavailable (apps/v1 SetDefaults_Deployment).
 */
function deploymentDefaults(spec: DeploymentSpec): DeploymentSpec {
  const result = filled(spec, {
    replicas: 1,
    strategy: {},
    revisionHistoryLimit: 10,
    progressDeadlineSeconds: 600,
  });
  const rolling = mapped(result, "strategy", (strategy) => rollingDefaults(strategy, "25%", "25%"));
  return mapped(rolling, "template", podTemplateDefaults);
}

type UpdateStrategy = Omit<DeploymentStrategy, "type"> & { readonly type?: string };

/** Makes RollingUpdate the default type of an update strategy, and gives that type its default parameters. */
export function rollingDefaults<S extends UpdateStrategy>(
  strategy: S,
  maxUnavailable: IntOrString,
  maxSurge: IntOrString,
): S {
  const typed = filled<UpdateStrategy>(strategy, { type: "RollingUpdate" });
  if (typed.type !== "RollingUpdate") return typed as S;
  const complete = filled(typed, { rollingUpdate: {} });
  return mapped(complete, "rollingUpdate", (rolling) => filled(rolling, { maxUnavailable, maxSurge })) as S;
}

/** Checks the selector, the template, the strategy and the numbers (apps/validation ValidateDeploymentSpec). */
function validateDeployment(deployment: Deployment, errors: Errors): void {
  const spec: Partial<DeploymentSpec> = deployment.spec ?? {};
  validateNotNegative(spec.replicas, "spec.replicas", errors);
  validateSelectedTemplate(spec, "ReplicaSet", errors);
  validateStrategy(spec.strategy ?? {}, errors);
  validateNotNegative(spec.minReadySeconds, "spec.minReadySeconds", errors);
  validateNotNegative(spec.revisionHistoryLimit, "spec.revisionHistoryLimit", errors);
  const deadline = spec.progressDeadlineSeconds;
  validateNotNegative(deadline, "spec.progressDeadlineSeconds", errors);
  if (deadline !== undefined && deadline <= (spec.minReadySeconds ?? 0))
    errors.push(invalid("spec.progressDeadlineSeconds", deadline, "must be greater than minReadySeconds"));
}

/**
 * Validates the update strategy of a Deployment. Only the type RollingUpdate may have `rollingUpdate` parameters
 * (apps/validation ValidateDeploymentStrategy).
 */
function validateStrategy(strategy: DeploymentStrategy, errors: Errors): void {
  const field = "spec.strategy.rollingUpdate";
  switch (strategy.type) {
    case undefined:
      break;
    case "Recreate":
      if (strategy.rollingUpdate !== undefined)
        errors.push(forbidden(field, "may not be specified when strategy `type` is 'Recreate'"));
      break;
    case "RollingUpdate":
      if (strategy.rollingUpdate === undefined)
        errors.push(required(field, "this should be defaulted and never be nil"));
      else validateRollingUpdate(strategy.rollingUpdate, field, errors);
      break;
    default:
      errors.push(notSupported("spec.strategy", strategy, ["Recreate", "RollingUpdate"]));
  }
}

/** `maxUnavailable` and `maxSurge` must not both be zero (apps/validation ValidateRollingUpdateDeployment). */
function validateRollingUpdate(
  { maxUnavailable, maxSurge }: NonNullable<DeploymentStrategy["rollingUpdate"]>,
  field: string,
  errors: Errors,
): void {
  validatePositiveIntOrPercent(maxUnavailable, `${field}.maxUnavailable`, errors);
  validatePositiveIntOrPercent(maxSurge, `${field}.maxSurge`, errors);
  if (isZero(maxUnavailable) && isZero(maxSurge))
    errors.push(invalid(`${field}.maxUnavailable`, maxUnavailable, "may not be 0 when `maxSurge` is 0"));
  validateNotMoreThan100Percent(maxUnavailable, `${field}.maxUnavailable`, errors);
}

/**
 * Validates the pod counts in a Deployment's status. The updated, ready and available counts must not exceed
 * `status.replicas` (apps/validation ValidateDeploymentStatus).
 */
function validateDeploymentStatus(deployment: Deployment, old: Deployment, errors: Errors): void {
  validateCounts(deployment, old, errors);
  const { status = {} } = deployment;
  for (const name of ["updatedReplicas", "readyReplicas", "availableReplicas"] as const)
    if ((status[name] ?? 0) > (status.replicas ?? 0))
      errors.push(invalid(`status.${name}`, status[name] ?? 0, "cannot be greater than status.replicas"));
  if ((status.availableReplicas ?? 0) > (status.readyReplicas ?? 0))
    errors.push(
      invalid("status.availableReplicas", status.availableReplicas ?? 0, "cannot be greater than readyReplicas"),
    );
}
