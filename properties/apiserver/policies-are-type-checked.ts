import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { blindSpot } from "../../src/engine/narration/text.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { same } from "../cluster/objects.ts";
import { MISTYPED, VALIDATIONS } from "./admission/expressions.ts";
import { registered } from "./admission/writes.ts";
import type { Value } from "./kinds/shape.ts";

const POLICIES = registered("validatingadmissionpolicies");

const SKIPPED = blindSpot("the type warnings of some admission policies");

/**
 * Checks the type-checking warnings in the status of a validating admission policy. The property only covers policies
 * for ConfigMaps with the expressions of generated runs.
 */
export const policiesAreTypeChecked: ClusterProperty = {
  id: "apiserver/policies-are-type-checked",
  kind: "eventually",
  components: "cluster",
  summary:
    "The status of a validating admission policy observes its generation, and warns of exactly the expressions that do not fit the kind that it matches.",
  source:
    "kubernetes reference, Validating Admission Policy: Type checking; pkg/controller/validatingadmissionpolicystatus",
  blindSpot: SKIPPED,
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const isChecked = () =>
      context.processes.some(
        ({ config }) =>
          config.kind === "apiServer" && config.disableAdmissionPlugins !== undefined && !config.skipsPolicyStatus,
      );
    const whyUnchecked = ({ metadata: { generation }, spec, status }: Value) => {
      if (status?.observedGeneration !== generation) return `has no status for its generation ${generation}`;
      const due = mistypedFieldsOf(spec);
      const given = (status.typeChecking?.expressionWarnings ?? []).map(({ fieldRef }: Value) => fieldRef);
      return due === undefined || same(due, given) ? null : `has the wrong ${describeMismatch("warnings", due, given)}`;
    };
    return ledger.with({
      pending() {
        for (const { key, object } of isChecked() ? ledger.all(POLICIES).values() : []) {
          const why = whyUnchecked(object);
          if (why !== null) return `policy ${key} ${why}`;
        }
        return null;
      },
      remarks() {
        const policies = isChecked() ? [...ledger.all(POLICIES).values()] : [];
        const hasUnknown = policies.some(({ object }: Value) => mistypedFieldsOf(object.spec) === undefined);
        return hasUnknown ? [SKIPPED] : [];
      },
    });
  },
};

/**
 * Returns the fields of a policy whose expressions must get a type-checking warning. Returns undefined if the policy
 * uses something that this property does not support.
 */
function mistypedFieldsOf({ matchConstraints, paramKind, validations = [] }: Value): readonly string[] | undefined {
  const [{ apiGroups, apiVersions, resources } = {} as Value, another] = matchConstraints?.resourceRules ?? [];
  const isKnown = ({ expression, messageExpression }: Value) =>
    messageExpression === undefined && (VALIDATIONS.has(expression) || MISTYPED.includes(expression));
  if (another !== undefined || !same([apiGroups, resources], [[""], ["configmaps"]])) return undefined;
  if ((paramKind?.kind ?? "ConfigMap") !== "ConfigMap" || !validations.every(isKnown)) return undefined;
  // A rule with a wildcard is not checked.
  if (!apiVersions.includes("v1")) return [];
  return validations.flatMap(({ expression }: Value, i: number) =>
    MISTYPED.includes(expression) ? `spec.validations[${i}].expression` : [],
  );
}
