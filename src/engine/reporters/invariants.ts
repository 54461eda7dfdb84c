import type { CampaignResult } from "../harness/result.ts";
import { isLivenessUnchecked, verdictOf } from "../harness/verdict.ts";
import { sumBy } from "../simulator/collections.ts";

/** The guarantees that everybody in the field knows by name, and the properties that check them. */
const INVARIANTS: Readonly<Record<string, readonly string[]>> = {
  "One leader per term": ["raft/election-safety", "store/election-safety"],
  "No committed write is lost": [
    "raft/leader-completeness",
    "raft/committed-entries-stay",
    "raft/durable-acknowledgements",
    "store/leader-completeness",
    "store/committed-entries-stay",
    "store/durable-acknowledgements",
    "store/acknowledged-writes-survive",
  ],
  "Convergence to the desired state": [
    "workloads/end-state-is-desired",
    "workloads/deployments-converge",
    "workloads/replicasets-converge",
    "workloads/statefulsets-converge",
    "workloads/daemonsets-converge",
  ],
};

/** A campaign's verdict on one of these guarantees. */
export interface InvariantRow {
  readonly name: string;
  readonly properties: readonly string[];
  readonly verdict: CampaignResult["verdict"];
  /** The runs that checked it to their end. */
  readonly runs: number;
  /** How many known bugs of the real software broke it. */
  readonly knownFindings: number;
}

/** The well-known guarantees that the suites of a campaign check. */
export function invariantsOf({ suites }: CampaignResult): readonly InvariantRow[] {
  return Object.entries(INVARIANTS).flatMap(([name, properties]): InvariantRow[] => {
    const isOwn = (id: string) => properties.includes(id);
    const checking = suites.filter((suite) => suite.properties.some(({ id }) => isOwn(id)));
    if (checking.length === 0) return [];
    const isLiveness = checking.some((suite) =>
      suite.properties.some(({ id, kind }) => isOwn(id) && kind !== "always"),
    );
    const isViolated = checking.some(({ violations }) => violations.some(({ property }) => isOwn(property)));
    // A run ends at its first violation, so a suite that does not hold has not checked the others to the end.
    const isDecided = checking.every(
      (suite) => suite.verdict === "holds" && !(isLiveness && isLivenessUnchecked(suite)),
    );
    const findings = checking.flatMap((suite) => suite.knownFindings).filter((row) => row.properties.some(isOwn));
    const verdict = verdictOf(isViolated, !isDecided);
    const runs = sumBy(checking, (suite) => suite.runs + suite.corpus - (isLiveness ? suite.excused : 0));
    return [{ name, properties, verdict, runs, knownFindings: new Set(findings.map(({ id }) => id)).size }];
  });
}
