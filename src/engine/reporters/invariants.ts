import { verdictOf } from "../checkers/decide.ts";
import type { CampaignResult } from "../harness/results/result.ts";
import { isLivenessUnchecked } from "../harness/verdict/counters.ts";
import { sumBy } from "../simulator/collections.ts";

/** Maps the common name of each well-known guarantee to the ids of the properties that check it. */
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

/** A campaign's verdict on one well-known guarantee, such as "One leader per term". */
export interface InvariantRow {
  readonly name: string;
  readonly properties: readonly string[];
  readonly verdict: CampaignResult["verdict"];
  /** The number of runs that checked the guarantee all the way to the end of the run. */
  readonly runs: number;
  /** The number of known findings (bugs in the real software) that violated the guarantee. */
  readonly knownFindings: number;
  /** The number of its violations that the base revision has too. Absent if there are none. */
  readonly preexisting?: number;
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
    // A run ends at its first violation, so a suite that does not pass has not fully checked its other properties.
    const isDecided = checking.every(
      (suite) => suite.verdict === "holds" && !(isLiveness && isLivenessUnchecked(suite)),
    );
    const findings = checking.flatMap((suite) => suite.knownFindings).filter((row) => row.properties.some(isOwn));
    const verdict = verdictOf(isViolated, !isDecided);
    const runs = sumBy(checking, (suite) => suite.runs + suite.corpus - (isLiveness ? suite.excused : 0));
    const knownFindings = new Set(findings.map(({ id }) => id)).size;
    const old = checking.flatMap(({ preexisting = [] }) => preexisting).filter(({ property }) => isOwn(property));
    return [{ name, properties, verdict, runs, knownFindings, ...(old.length > 0 && { preexisting: old.length }) }];
  });
}
