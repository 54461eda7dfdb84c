import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { mutated, POLICY_PLUGINS, validated } from "./policies.ts";
import { type Check, checkedBy, type Known, type Write } from "./writes.ts";

const VALIDATING_POLICIES: Check = {
  plugins: POLICY_PLUGINS,
  resources: ["configmaps"],
  refusal: /ValidatingAdmissionPolicy '.*denied request/,
  violationOf(write, known) {
    const outcome = outcomeOf(write, known);
    return outcome && (outcome.denials[0] ?? null);
  },
  differenceOf(write, known) {
    const hasWarned = (binding: string) => write.warnings.some((text) => text.includes(`with binding '${binding}'`));
    const silent = outcomeOf(write, known)!.warners.find((binding) => !hasWarned(binding));
    return silent === undefined ? null : `binding ${silent} must warn, and does not`;
  },
};

/**
 * Checks that validating policies deny or warn about exactly the writes that violate them. The property only covers
 * policies for ConfigMaps with the expressions of generated runs.
 */
export const validatingPoliciesAreEnforced: ClusterProperty = {
  id: "apiserver/admission/validating-policies-are-enforced",
  summary:
    "A bound validating policy denies or warns of exactly the writes that it matches and that break it. One that cannot be evaluated counts as broken, unless it ignores failures.",
  source: "kubernetes reference, Validating Admission Policy; apiserver admission/plugin/policy/validating",
  ...checkedBy(VALIDATING_POLICIES),
};

function outcomeOf(write: Write, known: Known) {
  const outcome = mutated(write, known);
  return outcome && validated(write, known, write.admitted?.data ?? outcome.data);
}
