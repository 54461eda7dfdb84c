import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { certificatesNeedPermission } from "./certificates-need-permission.ts";
import { claimsGrowOnlyIfAllowed } from "./claims-grow-only-if-allowed.ts";
import { definitionsGetFreeNames } from "./definitions-get-free-names.ts";
import { ingressesGetTheDefaultClass } from "./ingresses-get-the-default-class.ts";
import { mutatingPoliciesAreApplied } from "./mutating-policies-are-applied.ts";
import { parametersNeedReadAccess } from "./parameters-need-read-access.ts";
import { ESCALATION, permissionsDoNotEscalate } from "./permissions-do-not-escalate.ts";
import { ACCOUNTS, podsFollowTheirAccounts } from "./pods-follow-their-accounts.ts";
import { podsFollowTheirRuntimeClasses, RUNTIME_CLASSES } from "./pods-follow-their-runtime-classes.ts";
import { podsGetTheirTopology } from "./pods-get-their-topology.ts";
import { preemptionPoliciesFollowClasses } from "./preemption-policies-follow-classes.ts";
import { AUTHORIZATION, requestsAreAuthorized } from "./requests-are-authorized.ts";
import { resizesFitTheirNodes } from "./resizes-fit-their-nodes.ts";
import { schemasAreRatcheted } from "./schemas-are-ratcheted.ts";
import { validatingPoliciesAreEnforced } from "./validating-policies-are-enforced.ts";
import { validationRulesAreEnforced } from "./validation-rules-are-enforced.ts";

/**
 * The properties that check which writes RBAC, admission policies, CEL validation rules and the default admission
 * plugins refuse or change.
 */
export const admissionProperties: readonly ClusterProperty[] = [
  requestsAreAuthorized,
  permissionsDoNotEscalate,
  parametersNeedReadAccess,
  mutatingPoliciesAreApplied,
  validatingPoliciesAreEnforced,
  validationRulesAreEnforced,
  podsFollowTheirAccounts,
  podsFollowTheirRuntimeClasses,
  podsGetTheirTopology,
  preemptionPoliciesFollowClasses,
  resizesFitTheirNodes,
  claimsGrowOnlyIfAllowed,
  ingressesGetTheDefaultClass,
  certificatesNeedPermission,
  definitionsGetFreeNames,
  schemasAreRatcheted,
];

/**
 * Whether a message that refuses a new namespaced object comes from a check that has a property of its own:
 * authorization, RBAC escalation, service accounts or runtime classes.
 */
export function isCheckedRefusal(message: string): boolean {
  return [AUTHORIZATION, ESCALATION, ACCOUNTS, RUNTIME_CLASSES].some(({ refusal }) => refusal!.test(message));
}
