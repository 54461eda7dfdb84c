import { groupBy } from "../../../engine/simulator/collections.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { blockedIn, isDrain } from "../expectations.ts";
import type { ServedWorkload } from "../fix/unit.ts";
import type { BlockedOperation, IncidentResult, Risk } from "../result.ts";
import { parseDisplayName, type RiskDraft, WEIGHTS } from "./draft.ts";

/** A risk for each object that blocks drains, and for each whose rollout does not end. */
export function blockedRisks(
  incidents: readonly IncidentResult[],
  workloads: readonly ServedWorkload[],
): readonly RiskDraft[] {
  const all = incidents.flatMap((result) => blockedIn(result).map((one) => ({ ...one, incident: result.incident })));
  return [...groupBy(all, (one) => `${isDrain(one)} ${one.by}`).values()].map((group) => {
    const first = group[0]!;
    const names = [...new Set(group.map(({ incident }) => incident))];
    const risk: Risk = {
      ...parseDisplayName(first.by),
      severity: "warning",
      cause: first.reason,
      incidents: names,
      ...(isDrain(first)
        ? { id: "blocked-drain", text: `blocks the ${first.what}`, ...drainAdvice(first, workloads) }
        : { id: "blocked-rollout", text: "has a blocked rollout: it never ends", ...rolloutAdvice(first) }),
    };
    return {
      risk,
      weight: WEIGHTS.blocked,
      explains: ({ subject, incident }) => Number(subject === first.by && names.includes(incident)),
    };
  });
}

type Advice = Pick<Risk, "field" | "fix">;

function drainAdvice({ by }: BlockedOperation, workloads: readonly ServedWorkload[]): Advice {
  const { kind } = parseDisplayName(by);
  if (kind === "Pod") return { fix: "let a Deployment or a Job create the pod" };
  if (kind !== "PodDisruptionBudget") return {};
  const guarded = workloads.find(({ budget }) => budget !== null && displayNameOf(budget) === by);
  const field = guarded?.budget?.spec.maxUnavailable === undefined ? "spec.minAvailable" : "spec.maxUnavailable";
  if (guarded !== undefined && guarded.majority >= guarded.wanted)
    return { field, fix: "run at least three members, so that a majority is left while one is evicted" };
  if (guarded?.wanted === 1 && guarded.single !== "")
    return { field, fix: "remove the budget or set maxUnavailable: 1, and accept that a drain stops the only pod" };
  return { field, fix: "let the budget allow one eviction, and leave room for the evicted pod on another node" };
}

function rolloutAdvice({ by, reason }: BlockedOperation): Advice {
  const isDeployment = parseDisplayName(by).kind === "Deployment";
  const field = isDeployment ? "spec.strategy" : "spec.updateStrategy";
  if (reason.includes("OnDelete")) return { field, fix: "delete the pods one by one, or use type: RollingUpdate" };
  if (isDeployment && reason.includes("waits for the disk"))
    return { field, fix: "set spec.strategy.type: Recreate, so that the old pod releases the disk first" };
  if (isDeployment && reason.includes("nodes are available"))
    return { field, fix: "set maxUnavailable: 1, so that an old pod makes room for the new one, or add a node" };
  return { field, fix: "remove what keeps the new pod from becoming ready" };
}
