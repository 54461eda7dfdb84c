import { deepEqual } from "../../machinery/equality.ts";
import type { StatefulSet, StatefulSetSpec } from "../../machinery/kinds/index.ts";
import { type KindRules, specChanged } from "./base.ts";
import {
  isZero,
  validateNotMoreThan100Percent,
  validateNotNegative,
  validateOneOf,
  validatePositiveIntOrPercent,
} from "./common.ts";
import { type Errors, forbidden, invalid, invalidAll } from "./fields.ts";
import { filled, mapped, mappedList } from "./fill.ts";
import { dnsLabel } from "./names.ts";
import { validateClaimSpec } from "./persistent-volume-claim.ts";
import { Place } from "./place.ts";
import { claimSpecDefaults } from "./pod-defaults.ts";
import { validateCounts, validateLastingTemplate, validateSelector, validateSelectorMatches } from "./pod-template.ts";
import { podTemplateDefaults } from "./stored-template.ts";
import { workloadWarnings } from "./warnings/pods.ts";

const ALL_REVISIONS =
  "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended";

export const STATEFUL_SET: KindRules<StatefulSet> = {
  name: dnsLabel,
  generation: specChanged,
  defaults: (set) => mapped(set, "spec", statefulSetDefaults),
  create: (set) => ({ ...withoutMaxUnavailable(set), status: { replicas: 0 } }),
  // A set that already has the field keeps it, and may change its value.
  update: (set, old) => (maxUnavailableOf(old) === undefined ? withoutMaxUnavailable(set) : set),
  validate: validateStatefulSet,
  validateUpdate: validateStatefulSetUpdate,
  validateStatus: validateStatefulSetStatus,
  validateSentStatus: (set, _old, errors) => validateCounts(set, {}, errors),
  warnings: (set, old) => [
    ...workloadWarnings(set, old),
    ...((set.spec.revisionHistoryLimit ?? 0) < 0 ? [ALL_REVISIONS] : []),
  ],
};

/** The rules with the feature gate MaxUnavailableStatefulSet. */
export const GATED_STATEFUL_SET: KindRules<StatefulSet> = {
  ...STATEFUL_SET,
  defaults: (set) =>
    mapped(set, "spec", (spec) =>
      mapped(statefulSetDefaults(spec), "updateStrategy", (strategy) =>
        mapped(strategy, "rollingUpdate", (rolling) => filled(rolling, { maxUnavailable: 1 })),
      ),
    ),
  create: (set) => ({ ...set, status: { replicas: 0 } }),
  update: (set) => set,
};

function maxUnavailableOf({ spec }: StatefulSet): number | string | undefined {
  return spec?.updateStrategy?.rollingUpdate?.maxUnavailable;
}

/**
 * Drops `maxUnavailable`, because the feature MaxUnavailableStatefulSet is off (registry/apps/statefulset,
 * dropStatefulSetDisabledFields).
 */
function withoutMaxUnavailable(set: StatefulSet): StatefulSet {
  if (maxUnavailableOf(set) === undefined) return set;
  const { maxUnavailable: _, ...rollingUpdate } = set.spec.updateStrategy!.rollingUpdate!;
  return { ...set, spec: { ...set.spec, updateStrategy: { ...set.spec.updateStrategy, rollingUpdate } } };
}

/**
 * Applies the defaults of a StatefulSet's spec, such as one replica, and a rolling update of all pods in order (apps/v1
 * SetDefaults_StatefulSet).
 */
function statefulSetDefaults(spec: StatefulSetSpec): StatefulSetSpec {
  let result = filled(spec, {
    podManagementPolicy: "OrderedReady",
    updateStrategy: {},
    persistentVolumeClaimRetentionPolicy: {},
    replicas: 1,
    revisionHistoryLimit: 10,
  });
  result = mapped(result, "updateStrategy", (strategy) => {
    // A strategy that names its type gets no parameters.
    const typed =
      strategy.type === undefined ? filled(strategy, { type: "RollingUpdate", rollingUpdate: {} }) : strategy;
    if (typed.type !== "RollingUpdate") return typed;
    return mapped(typed, "rollingUpdate", (rolling) => filled(rolling, { partition: 0 }));
  });
  result = mapped(result, "persistentVolumeClaimRetentionPolicy", (policy) =>
    filled(policy, { whenDeleted: "Retain", whenScaled: "Retain" }),
  );
  result = mapped(result, "volumeClaimTemplates", (claims) =>
    mappedList(claims, (claim) => {
      const typed = filled(claim as typeof claim & { kind?: string; apiVersion?: string; status?: object }, {
        kind: "PersistentVolumeClaim",
        apiVersion: "v1",
        status: { phase: "Pending" },
      });
      return mapped(typed, "spec", claimSpecDefaults);
    }),
  );
  return mapped(result, "template", podTemplateDefaults);
}

/** Checks the selector, the template, the claims and the policies (apps/validation ValidateStatefulSetSpec). */
function validateStatefulSet(set: StatefulSet, errors: Errors): void {
  const spec: Partial<StatefulSetSpec> = set.spec ?? {};
  if (spec.podManagementPolicy !== undefined && !["OrderedReady", "Parallel"].includes(spec.podManagementPolicy))
    errors.push(invalid("spec.podManagementPolicy", spec.podManagementPolicy, "must be 'OrderedReady' or 'Parallel'"));
  validateUpdateStrategy(spec, errors);
  const retention = spec.persistentVolumeClaimRetentionPolicy ?? {};
  for (const when of ["whenDeleted", "whenScaled"] as const)
    validateOneOf(retention[when], ["Delete", "Retain"], `spec.persistentVolumeClaimRetentionPolicy.${when}`, errors);
  validateNotNegative(spec.replicas, "spec.replicas", errors);
  validateNotNegative(spec.minReadySeconds, "spec.minReadySeconds", errors);
  validateNotNegative(spec.ordinals?.start, "spec.ordinals.start", errors);
  if (spec.serviceName) invalidAll(errors, "spec.serviceName", spec.serviceName, dnsLabel(spec.serviceName));
  validateSelector(spec.selector, "statefulset", errors);
  const claims = spec.volumeClaimTemplates ?? [];
  const volumes = claims.map(({ metadata }) => metadata?.name ?? "");
  claims.forEach((claim, index) => {
    const volume = `spec.template.spec.volumes[${index}]`;
    const name = new Place(claim.metadata?.name, `${volume}.name`, errors);
    name.shownAt(`${volume}.persistentVolumeClaim.claimName`).require();
    name.requireValid(dnsLabel);
    validateClaimSpec(claim.spec ?? {}, `spec.volumeClaimTemplates[${index}].spec`, errors);
  });
  // The controller sets both names of each pod.
  const template = spec.template && mapped(spec.template, "spec", ({ hostname: _, subdomain: __, ...pod }) => pod);
  validateSelectorMatches(spec, errors);
  validateLastingTemplate(template, "StatefulSet", errors, volumes);
}

function validateUpdateStrategy(spec: Partial<StatefulSetSpec>, errors: Errors): void {
  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  const field = "spec.updateStrategy";
  switch (type) {
    case undefined:
      break;
    case "OnDelete":
      if (rollingUpdate !== undefined)
        errors.push(
          invalid(`${field}.rollingUpdate`, rollingUpdate, "only allowed for updateStrategy 'RollingUpdate'"),
        );
      break;
    case "RollingUpdate": {
      validateNotNegative(rollingUpdate?.partition, `${field}.rollingUpdate.partition`, errors);
      const unavailable = rollingUpdate?.maxUnavailable;
      validatePositiveIntOrPercent(unavailable, `${field}.rollingUpdate.maxUnavailable`, errors);
      if (unavailable !== undefined && isZero(unavailable))
        errors.push(invalid(`${field}.rollingUpdate.maxUnavailable`, unavailable, "cannot be 0"));
      validateNotMoreThan100Percent(unavailable, `${field}.rollingUpdate.maxUnavailable`, errors);
      break;
    }
    default:
      errors.push(invalid(field, spec.updateStrategy, "must be 'RollingUpdate' or 'OnDelete'"));
  }
}

/** Fields of the spec that an update may change. */
const MUTABLE = [
  "replicas",
  "ordinals",
  "template",
  "updateStrategy",
  "revisionHistoryLimit",
  "persistentVolumeClaimRetentionPolicy",
  "minReadySeconds",
] as const;

/**
 * Checks that an update of a StatefulSet changes only the spec fields in {@link MUTABLE}, such as `replicas`,
 * `template` and `updateStrategy` (apps/validation ValidateStatefulSetUpdate).
 */
function validateStatefulSetUpdate(set: StatefulSet, old: StatefulSet, errors: Errors): void {
  const rest = (spec: StatefulSetSpec) =>
    Object.fromEntries(Object.entries(spec).filter(([name]) => !(MUTABLE as readonly string[]).includes(name)));
  if (set.spec === old.spec || deepEqual(rest(set.spec), rest(old.spec))) return;
  const all = MUTABLE.map((name) => `'${name}'`);
  errors.push(
    forbidden(
      "spec",
      `updates to statefulset spec for fields other than ${all.slice(0, -1).join(", ")} and ${all[all.length - 1]} are forbidden`,
    ),
  );
}

/**
 * Validates the pod counts in a StatefulSet's status. The ready, current, updated and available counts must not exceed
 * `status.replicas` (apps/validation ValidateStatefulSetStatus).
 */
function validateStatefulSetStatus({ status }: StatefulSet, old: StatefulSet, errors: Errors): void {
  if (status === undefined) return;
  for (const name of ["readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas"] as const)
    if ((status[name] ?? 0) > (status.replicas ?? 0))
      errors.push(invalid(`status.${name}`, status[name], "cannot be greater than status.replicas"));
  if ((status.availableReplicas ?? 0) > (status.readyReplicas ?? 0))
    errors.push(
      invalid("status.availableReplicas", status.availableReplicas, "cannot be greater than status.readyReplicas"),
    );
  if ((status.collisionCount ?? 0) < (old.status?.collisionCount ?? 0))
    errors.push(invalid("status.collisionCount", status.collisionCount ?? 0, "cannot be decremented"));
}
