import { reading } from "../../src/engine/checkers/state-format.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { CLUSTER_STATE } from "../cluster/state-format.ts";
import { acknowledgedEntriesStay } from "../raft/acknowledged-entries-stay.ts";
import { committedEntriesStay } from "../raft/committed-entries-stay.ts";
import { durableAcknowledgements } from "../raft/durable-acknowledgements.ts";
import { electionSafety } from "../raft/election-safety.ts";
import { leaderCompleteness } from "../raft/leader-completeness.ts";
import { logMatching } from "../raft/log-matching.ts";
import { monotonicTerms } from "../raft/monotonic-terms.ts";
import { singleVote } from "../raft/single-vote.ts";
import { stateMachineSafetyOfEntries } from "../raft/state-machine-safety.ts";
import { sameContent } from "../store/same-content.ts";
import { membersOf, onMembers, type StoreProperty } from "../store/store-property.ts";
import { acknowledgedChangesSurvive } from "./acknowledged-changes-survive.ts";

/**
 * The invariants of a cluster's store: each term has one leader, and no committed write is lost. The first of them names
 * the object that is affected, so it is reported if a new leader violates several.
 */
export const storeInvariants: readonly ClusterProperty[] = reading(CLUSTER_STATE, [
  acknowledgedChangesSurvive,
  ...[
    electionSafety,
    singleVote,
    monotonicTerms,
    logMatching,
    leaderCompleteness,
    committedEntriesStay,
    stateMachineSafetyOfEntries,
    durableAcknowledgements,
    acknowledgedEntriesStay,
  ]
    .map(onMembers)
    .concat(amongSeveral(sameContent))
    .map(inCluster),
]);

/** Leaves out a comparison of members if the store has only one. Hashing each value adds a tenth to the cost of a run. */
function amongSeveral(property: StoreProperty): StoreProperty {
  const monitor: StoreProperty["monitor"] = (context) =>
    membersOf(context.processes).length > 1 ? property.monitor(context) : {};
  return { ...property, monitor };
}

/** The cast is safe for a property that reads only the members of the store, and ignores all other processes. */
function inCluster(property: StoreProperty): ClusterProperty {
  return { ...(property as unknown as ClusterProperty), components: "cluster" };
}
