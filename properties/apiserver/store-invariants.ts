import type { StoreWorldTypes } from "../../models/client/types.ts";
import type { Monitor } from "../../src/engine/checkers/property.ts";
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
import { isMember, membersOf, onMembers, type StoreContext, type StoreProperty } from "../store/store-property.ts";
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
    .concat({ ...sameContent, monitor: sameContentInCluster })
    .map(inCluster),
]);

/**
 * Hashing each value adds a tenth to the cost of a run. A sole member can differ only from its own content before a
 * restart, so the comparison then begins with its first crash.
 */
function sameContentInCluster(context: StoreContext): Monitor<StoreWorldTypes> {
  const monitor = sameContent.monitor(context);
  if (membersOf(context.processes).length > 1) return monitor;
  let hasCrashed = false;
  return {
    ...monitor,
    onCrash(process) {
      hasCrashed ||= isMember(process);
      // This records the member's last content.
      monitor.onBoot!(process);
    },
    onBoot(process) {
      if (hasCrashed) monitor.onBoot!(process);
    },
    onStep(process, before, after, input) {
      if (hasCrashed) monitor.onStep!(process, before, after, input);
    },
  };
}

/** The cast is safe for a property that reads only the members of the store, and ignores all other processes. */
function inCluster(property: StoreProperty): ClusterProperty {
  return { ...(property as unknown as ClusterProperty), components: "cluster" };
}
