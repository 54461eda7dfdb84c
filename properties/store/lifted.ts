import { acknowledgedEntriesStay } from "../raft/acknowledged-entries-stay.ts";
import { committedEntriesStay } from "../raft/committed-entries-stay.ts";
import { durableAcknowledgements } from "../raft/durable-acknowledgements.ts";
import { electionSafety } from "../raft/election-safety.ts";
import { leaderCompleteness } from "../raft/leader-completeness.ts";
import { leaderStickiness } from "../raft/leader-stickiness.ts";
import { logMatching } from "../raft/log-matching.ts";
import { readsWaitForCommit } from "../raft/reads-wait-for-commit.ts";
import { snapshotsAreInstalled } from "../raft/snapshots-are-installed.ts";
import { stateMachineSafetyOfEntries } from "../raft/state-machine-safety.ts";
import { onMembers } from "./store-property.ts";

/**
 * The Raft properties, adapted to check the members of the etcd-like store. They compare the log entries that members
 * apply; `store/same-content` compares the resulting keys and leases.
 */
export const liftedProperties = [
  electionSafety,
  logMatching,
  leaderCompleteness,
  committedEntriesStay,
  stateMachineSafetyOfEntries,
  durableAcknowledgements,
  acknowledgedEntriesStay,
  leaderStickiness,
  snapshotsAreInstalled,
  readsWaitForCommit,
].map(onMembers);
