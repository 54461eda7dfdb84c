import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { same } from "../../cluster/objects.ts";
import { mutated, POLICY_PLUGINS } from "./policies.ts";
import { type Check, checkedBy } from "./writes.ts";

const MUTATING_POLICIES: Check = {
  plugins: POLICY_PLUGINS,
  resources: ["configmaps"],
  refusal: /^policy ['"].*denied request/,
  violationOf(write, known) {
    const outcome = mutated(write, known);
    return outcome && (outcome.denials[0] ?? null);
  },
  differenceOf(write, known) {
    const due = mutated(write, known)!.data;
    const given = write.admitted.data ?? {};
    return same(due, given) ? null : `it gets the wrong ${describeMismatch("data", due, given)}`;
  },
};

/**
 * Checks that a write gets exactly the mutations of the policies that match it. The property only covers policies for
 * ConfigMaps with the expressions of generated runs, whose order does not matter.
 */
export const mutatingPoliciesAreApplied: ClusterProperty = {
  id: "apiserver/admission/mutating-policies-are-applied",
  summary:
    "A write gets exactly the mutations of the bound policies that match it. A policy that cannot be evaluated denies it, unless it ignores failures.",
  source: "kubernetes reference, Mutating Admission Policy; apiserver admission/plugin/policy/mutating",
  ...checkedBy(MUTATING_POLICIES),
};
