import type { BaselineGap } from "../../../engine/formats/check-result.ts";
import { displayName } from "../../cluster/driver/names.ts";
import { isAboutWorkers } from "../findings/keys.ts";
import type { Baseline, CheckResult, Finding, LoadedObject, Severity, WorkloadFigures } from "../result.ts";

export const NOT_SIMULATED = "pods-not-simulated";
export const NO_FIGURES = "no-figures";
export const PLACEMENT_CUT_SHORT = "placement-cut-short";

/** The findings, and one for each object that has pods and was not simulated. */
export function findingsOf({ loaded, findings }: Pick<CheckResult, "loaded" | "findings">): readonly Finding[] {
  const unsimulated = loaded.filter(hasUnsimulatedPods).map(
    ({ kind, namespace, name, reason }): Finding => ({
      kind,
      namespace,
      name,
      id: NOT_SIMULATED,
      severity: "warning",
      text: `has pods and was not simulated: ${reason}`,
      fix: "add the workload resources, Services and budgets that it creates in a cluster (kubectl get -o yaml) to the input",
    }),
  );
  return [...findings, ...unsimulated];
}

export function hasUnsimulatedPods({ state, hasPods }: LoadedObject): boolean {
  return state === "not simulated" && hasPods === true;
}

/** Returns the id and the field of the risk for an object that is refused or does not start. */
export function originOfIdle({ state, field }: LoadedObject): Pick<Finding, "id" | "field"> {
  return { id: state === "refused" ? "refused" : "not-started", ...(field === undefined ? {} : { field }) };
}

export function isSilentService({ id }: Finding): boolean {
  return id === "no-pods-behind";
}

export function hasGap({ gaps = [] }: Baseline, gap: BaselineGap): boolean {
  return gaps.includes(gap);
}

const SEVERITIES: readonly Severity[] = ["note", "warning", "failure"];

/** Returns whether the baseline has the same finding with at least the same severity. */
export function isKnownTo(baseline: Baseline, finding: Finding): boolean {
  const name = displayName(finding);
  // A refused change is always new: it concerns the current change, whatever the baseline said about the previous one.
  if (finding.id === "refused-change") return false;
  if (finding.id === NOT_SIMULATED)
    return baseline.loaded.some((one) => displayName(one) === name && one.state === "not simulated");
  // If the workload had a single pod in the baseline, that pod was on one node too. Adding a second pod makes nothing
  // worse.
  const wasAlone = (one: WorkloadFigures) => displayName(one) === name && one.wanted === 1;
  const isOfSeveralPods = /^(may-share-|no-budget$)/.test(finding.id);
  if (isOfSeveralPods && baseline.incidents.some(({ workloads }) => workloads.some(wasAlone))) return true;
  // A finding in a baseline may lack its severity.
  const rankOf = ({ severity = "warning" }: Partial<Finding>) => SEVERITIES.indexOf(severity);
  return baseline.findings.some(
    (one) =>
      one.id === finding.id &&
      displayName(one) === name &&
      (hasGap(baseline, "finding-keys")
        ? finding.id !== "no-backend" || one.text === finding.text
        : one.key === finding.key && rankOf(one) >= rankOf(finding)),
  );
}

/**
 * Classifies a finding against the baseline. The result is `unknown` if the baseline has the object, but was written
 * before the finding's rule existed.
 */
export function noveltyOf(finding: Finding, baseline: Baseline): "known" | "new" | "unknown" {
  if (isKnownTo(baseline, finding)) return "known";
  const isNewRule =
    baseline.rules?.includes(finding.id) === false || (hasGap(baseline, "workers") && isAboutWorkers(finding));
  if (!isNewRule) return "new";
  return baseline.loaded.some((one) => displayName(one) === displayName(finding)) ? "unknown" : "new";
}
