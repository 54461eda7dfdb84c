import type { SuiteResult } from "../harness/results/result.ts";

/** Maps the common name of each well-known guarantee of the built-in suites to the ids of the properties that check it. */
export const GUARANTEES: Readonly<Record<string, readonly string[]>> = {
  "one leader per term": ["raft/election-safety", "store/election-safety"],
  "no committed write is lost": [
    "raft/leader-completeness",
    "raft/committed-entries-stay",
    "raft/durable-acknowledgements",
    "store/leader-completeness",
    "store/committed-entries-stay",
    "store/durable-acknowledgements",
    "store/acknowledged-writes-survive",
    "apiserver/acknowledged-changes-survive",
  ],
  "the cluster converges to the desired state": [
    "workloads/end-state-is-desired",
    "workloads/deployments-converge",
    "workloads/replicasets-converge",
    "workloads/statefulsets-converge",
    "workloads/daemonsets-converge",
  ],
  "every pod that fits is scheduled": ["scheduler/feasible-pods-are-bound", "scheduler/waiting-pods-fit-nowhere"],
  "Services answer their clients": ["network/services-answer"],
};

export interface Guarantee {
  readonly name: string;
  readonly properties: SuiteResult["properties"];
}

/** Returns the well-known guarantees that a suite checks, each with its properties in that suite. */
export function guaranteesOf(suite: Pick<SuiteResult, "properties">): readonly Guarantee[] {
  return Object.entries(GUARANTEES).flatMap(([name, ids]) => {
    const properties = suite.properties.filter(({ id }) => ids.includes(id));
    return properties.length === 0 ? [] : { name, properties };
  });
}
