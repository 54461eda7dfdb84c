import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { admissionProperties } from "./admission/index.ts";
import { admissionRefusesWhenDue } from "./admission-refuses-when-due.ts";
import { admissionSetsDefaults } from "./admission-sets-defaults.ts";
import { bindingsAreChecked } from "./bindings-are-checked.ts";
import { compactionsAreDue } from "./compactions-are-due.ts";
import { conflictsAreDue } from "./conflicts-are-due.ts";
import { definitionsOutliveTheirObjects } from "./definitions-outlive-their-objects.ts";
import { definitionsSettle } from "./definitions-settle.ts";
import { deleteDecidedOnThatUid } from "./delete-decided-on-that-uid.ts";
import { deletionIsFinal } from "./deletion-is-final.ts";
import { deletionsFollowOptions } from "./deletions-follow-options.ts";
import { dryRunsFollowTheRules } from "./dry-runs-follow-the-rules.ts";
import { fieldsHaveTheirManagers } from "./fields-have-their-managers.ts";
import { finalizersHold } from "./finalizers-hold.ts";
import { fullRangesAreFull } from "./full-ranges-are-full.ts";
import { generationCountsChanges } from "./generation-counts-changes.ts";
import { inFlightLimitsHold } from "./in-flight-limits-hold.ts";
import { informersCatchUp } from "./informers-catch-up.ts";
import { informersGoForward } from "./informers-go-forward.ts";
import { invalidChangesAreRefused } from "./invalid-changes-are-refused.ts";
import { limitsHold } from "./limits-hold.ts";
import { noLostUpdate } from "./no-lost-update.ts";
import { observedGenerationNotAhead } from "./observed-generation-not-ahead.ts";
import { oneControllerOwner } from "./one-controller-owner.ts";
import { onlyLeadersWrite } from "./only-leaders-write.ts";
import { overduePodsReleaseQuota } from "./overdue-pods-release-quota.ts";
import { patchesAreExact } from "./patches-are-exact.ts";
import { podSecurityIsEnforced } from "./pod-security-is-enforced.ts";
import { policiesAreTypeChecked } from "./policies-are-type-checked.ts";
import { quotaUsageConverges } from "./quota-usage-converges.ts";
import { quotaUsageIsCounted } from "./quota-usage-is-counted.ts";
import { quotasAreCharged } from "./quotas-are-charged.ts";
import { quotasHold } from "./quotas-hold.ts";
import { quotasLimitUpdates } from "./quotas-limit-updates.ts";
import { readsAreFreshAndComplete } from "./reads-are-fresh-and-complete.ts";
import { relistsAskForTheirVersion } from "./relists-ask-for-their-version.ts";
import { apiServerSituations } from "./sometimes/index.ts";
import { statusApartFromSpec } from "./status-apart-from-spec.ts";
import { uidNeverReused } from "./uid-never-reused.ts";
import { versionsAreTrue } from "./versions-are-true.ts";
import { watchesAreComplete } from "./watches-are-complete.ts";
import { writesDoWhatWasAsked } from "./writes-do-what-was-asked.ts";

/** The guarantees of API servers to all clients and their caches. */
export const apiServerProperties: readonly ClusterProperty[] = [
  uidNeverReused,
  versionsAreTrue,
  noLostUpdate,
  deleteDecidedOnThatUid,
  generationCountsChanges,
  observedGenerationNotAhead,
  deletionIsFinal,
  finalizersHold,
  oneControllerOwner,
  statusApartFromSpec,
  quotasHold,
  limitsHold,
  informersGoForward,
  informersCatchUp,
  readsAreFreshAndComplete,
  watchesAreComplete,
  conflictsAreDue,
  deletionsFollowOptions,
  inFlightLimitsHold,
  admissionRefusesWhenDue,
  podSecurityIsEnforced,
  admissionSetsDefaults,
  quotasAreCharged,
  quotaUsageIsCounted,
  overduePodsReleaseQuota,
  quotaUsageConverges,
  bindingsAreChecked,
  invalidChangesAreRefused,
  onlyLeadersWrite,
  relistsAskForTheirVersion,
  writesDoWhatWasAsked,
  quotasLimitUpdates,
  dryRunsFollowTheRules,
  fullRangesAreFull,
  definitionsOutliveTheirObjects,
  definitionsSettle,
  compactionsAreDue,
  patchesAreExact,
  fieldsHaveTheirManagers,
  policiesAreTypeChecked,
  ...admissionProperties,
  ...apiServerSituations,
];
