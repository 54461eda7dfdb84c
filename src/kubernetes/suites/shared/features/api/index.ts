import { registrationDryRuns } from "../admission/dry-runs.ts";
import type { FeatureTable } from "../feature.ts";
import { perturbed } from "../lifecycle/actions.ts";
import { attributesClasses, growingClaims, ingressClasses, PROTECTION_WORK } from "./classes.ts";
import { customApplies, definitionNames, ratchets } from "./custom-resources.ts";
import { jobStatuses } from "./job-statuses.ts";
import { authorization, certificates, escalation, parameterAccess } from "./permissions.ts";
import { podSecurityStandards } from "./pod-security.ts";
import { placedPods, preemptionPolicies, runtimeClasses, serviceAccounts } from "./pods.ts";
import { admissionPolicies, typeChecks, validationRules } from "./policies.ts";
import { verbs } from "./verbs.ts";

/** The features of runs without workloads, in which all default admission plugins are on. */
export const API_FEATURES: FeatureTable = {
  authorization: { weight: 2, forCluster: authorization },
  escalation: { weight: 2, forCluster: escalation },
  parameterAccess: { forCluster: parameterAccess },
  certificates: { forCluster: certificates },
  admissionPolicies: { weight: 2, forCluster: admissionPolicies },
  registrationDryRuns: { weight: 3, forCluster: registrationDryRuns },
  validationRules: { weight: 2, forCluster: validationRules },
  serviceAccounts: { weight: 2, forCluster: serviceAccounts },
  runtimeClasses: { weight: 2, forCluster: runtimeClasses },
  preemptionPolicies: { forCluster: preemptionPolicies },
  placedPods: { forCluster: placedPods },
  growingClaims: { forCluster: growingClaims },
  ingressClasses: { forCluster: ingressClasses },
  verbs: { weight: 6, forCluster: verbs },
  podSecurityStandards: { forCluster: podSecurityStandards },
  typeChecks: { weight: 0.5, forCluster: typeChecks },
  definitionNames: { forCluster: definitionNames },
  ratchets: { forCluster: ratchets },
  customApplies: { forCluster: customApplies },
  jobStatuses: { forCluster: jobStatuses },
  ...perturbed(PROTECTION_WORK, { attributesClasses: { weight: 2, forCluster: attributesClasses } }),
};
