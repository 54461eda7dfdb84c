import { deepEqual } from "../../machinery/equality.ts";
import type { DaemonSet, DaemonSetSpec } from "../../machinery/kinds/index.ts";
import { withMeta } from "../../machinery/meta.ts";
import { type KindRules, specChanged } from "./base.ts";
import { isZero, validateNotMoreThan100Percent, validateNotNegative, validatePositiveIntOrPercent } from "./common.ts";
import { rollingDefaults } from "./deployment.ts";
import { type Errors, invalid, notSupported, required } from "./fields.ts";
import { filled, mapped } from "./fill.ts";
import { validateCounts, validateImmutable, validateSelectedTemplate } from "./pod-template.ts";
import { podTemplateDefaults } from "./stored-template.ts";
import { workloadWarnings } from "./warnings/pods.ts";

const NO_STATUS = { currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0 };

export const DAEMON_SET: KindRules<DaemonSet> = {
  generation: specChanged,
  defaults: (set) => mapped(set, "spec", daemonSetDefaults),
  create: (set) => ({ ...set, status: NO_STATUS }),
  validate: validateDaemonSet,
  validateSentStatus: validateCounts,
  stamp: withTemplateGeneration,
  warnings: workloadWarnings,
  validateUpdate: (set, old, errors) =>
    validateImmutable(set.spec.selector, old.spec.selector, "spec.selector", errors),
};

const TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";

/**
 * Updates the annotation that counts the changes to a DaemonSet's template (apps/daemonset strategy; apps/v1
 * conversion.go).
 */
function withTemplateGeneration(set: DaemonSet, old: DaemonSet | null): DaemonSet {
  const before = Number((old ?? set).metadata.annotations?.[TEMPLATE_GENERATION]) || 0;
  if (old !== null && before === 0) return set;
  const count = old === null ? Math.max(1, before) : before + Number(!deepEqual(set.spec.template, old.spec.template));
  return withMeta(set, { annotations: { ...set.metadata.annotations, [TEMPLATE_GENERATION]: String(count) } });
}

/**
 * Applies the defaults of a DaemonSet's spec, such as a rolling update that replaces one pod at a time (apps/v1
 * SetDefaults_DaemonSet).
 */
function daemonSetDefaults(spec: DaemonSetSpec): DaemonSetSpec {
  const result = filled(spec, { updateStrategy: {}, revisionHistoryLimit: 10 });
  const rolling = mapped(result, "updateStrategy", (strategy) => rollingDefaults(strategy, 1, 0));
  return mapped(rolling, "template", podTemplateDefaults);
}

/** Checks the selector, the template and the update strategy (apps/validation ValidateDaemonSetSpec). */
function validateDaemonSet(set: DaemonSet, errors: Errors): void {
  const spec: Partial<DaemonSetSpec> = set.spec ?? {};
  validateSelectedTemplate(spec, "DaemonSet", errors);
  validateNotNegative(spec.minReadySeconds, "spec.minReadySeconds", errors);
  validateNotNegative(spec.revisionHistoryLimit, "spec.revisionHistoryLimit", errors);
  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  if (type === "RollingUpdate") validateRollingUpdate(rollingUpdate, errors);
  else if (type !== "OnDelete" && type !== undefined)
    errors.push(notSupported("spec.updateStrategy", spec.updateStrategy, ["RollingUpdate", "OnDelete"]));
}

/**
 * Validates the rolling update settings of a DaemonSet. Exactly one of `maxUnavailable` and `maxSurge` must be zero
 * (apps/validation ValidateRollingUpdateDaemonSet).
 */
function validateRollingUpdate(
  rolling: NonNullable<DaemonSetSpec["updateStrategy"]>["rollingUpdate"],
  errors: Errors,
): void {
  const field = "spec.updateStrategy.rollingUpdate";
  if (rolling === undefined) {
    errors.push(required(field));
    return;
  }
  const { maxUnavailable, maxSurge } = rolling;
  validatePositiveIntOrPercent(maxUnavailable, `${field}.maxUnavailable`, errors);
  validateNotMoreThan100Percent(maxUnavailable, `${field}.maxUnavailable`, errors);
  validatePositiveIntOrPercent(maxSurge, `${field}.maxSurge`, errors);
  validateNotMoreThan100Percent(maxSurge, `${field}.maxSurge`, errors);
  if (!isZero(maxUnavailable) && !isZero(maxSurge))
    errors.push(invalid(`${field}.maxSurge`, maxSurge, "may not be set when maxUnavailable is non-zero"));
  if (isZero(maxUnavailable) && isZero(maxSurge))
    errors.push(required(`${field}.maxUnavailable`, "cannot be 0 when maxSurge is 0"));
}
