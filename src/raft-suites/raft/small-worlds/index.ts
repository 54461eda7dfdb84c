/** The small worlds of Raft. The README beside this file has their assumptions. */
import type { MembershipChange } from "../../../../models/raft/types.ts";
import type { SmallWorlds } from "../../../engine/harness/suite/small-worlds.ts";
import type { AnySuite } from "../../../engine/harness/suite/suite.ts";
import type { RaftScenario } from "../scenario.ts";
import { raftWorld, type WorldSpec } from "./world.ts";

/** Members take a snapshot whenever they apply an entry, and keep none of the entries that it covers. */
const SNAPSHOTS = { snapshotEntries: 1, snapshotCatchUpEntries: 0 };

const add = (member: string): MembershipChange => ({ kind: "addVoter", member });
const remove = (member: string): MembershipChange => ({ kind: "removeMember", member });

/** The worlds, in the order in which a campaign explores them. */
export const WORLD_SPECS: readonly WorldSpec[] = [
  {
    name: "elections",
    size: 3631,
    voters: 3,
    bounds: { terms: 1, entries: 1, requests: 0, messages: 2, duplicates: 0, crashes: 1, heartbeats: 0 },
    covers: ["vote/refused-voted", "election/won"],
  },
  {
    name: "failover",
    size: 6548,
    voters: 3,
    bounds: { terms: 2, entries: 1, requests: 0, messages: 1, duplicates: 0, crashes: 1, heartbeats: 0 },
    covers: ["vote/refused-log", "append/conflict-truncated"],
  },
  {
    name: "writes",
    size: 2148,
    voters: 3,
    bounds: { terms: 2, entries: 2, requests: 1, messages: 1, duplicates: 0, crashes: 0, heartbeats: 0 },
    covers: ["append/conflict-truncated"],
  },
  {
    name: "duplicates",
    size: 49_833,
    voters: 3,
    bounds: { terms: 1, entries: 2, requests: 1, messages: 2, duplicates: "unlimited", crashes: 1, heartbeats: 0 },
    covers: ["append/duplicate"],
  },
  {
    name: "heartbeats",
    size: 65_619,
    voters: 3,
    bounds: { terms: 2, entries: 2, requests: 1, messages: 1, duplicates: 0, crashes: 0, heartbeats: "unlimited" },
    covers: ["append/refused-stale-term", "progress/replicate-to-probe"],
  },
  {
    name: "restarts",
    size: 112_236,
    voters: 3,
    bounds: { terms: 2, entries: 2, requests: 1, messages: 1, duplicates: 0, crashes: "unlimited", heartbeats: 0 },
    covers: ["vote/refused-log", "append/conflict-truncated"],
  },
  {
    name: "joint-consensus",
    size: 91_455,
    voters: 3,
    config: SNAPSHOTS,
    bounds: { terms: 2, entries: 3, requests: 1, messages: 1, duplicates: 0, crashes: 1, heartbeats: 0 },
    changes: [[remove("m2"), remove("m3")]],
    covers: ["configuration/joint-entered", "configuration/auto-left", "snapshot/installed"],
  },
  {
    name: "pre-votes",
    size: 124_233,
    voters: 3,
    config: { preVote: true, checkQuorum: true },
    bounds: { terms: 2, entries: 1, requests: 0, messages: 1, duplicates: 0, crashes: 1, heartbeats: 0 },
    covers: [
      "vote/pre-vote-granted",
      "vote/pre-vote-refused-leader-alive",
      "vote/pre-vote-refused-log",
      "election/check-quorum-failed",
    ],
  },
  {
    name: "figure-8",
    size: 293_749,
    voters: 3,
    // Quorum checks let a leader step down without a message, and short appends separate an old entry from a new one.
    config: { checkQuorum: true, entriesPerAppendMax: 1 },
    bounds: { terms: 4, entries: 2, requests: 0, messages: 1, duplicates: 0, crashes: 0, heartbeats: 0 },
    covers: ["commit/refused-old-term", "append/mismatch"],
  },
  {
    name: "added-voter",
    size: 168_551,
    voters: 2,
    spares: 1,
    bounds: { terms: 2, entries: 3, requests: 1, messages: 2, duplicates: 0, crashes: 1, heartbeats: 0 },
    changes: [[add("m3")]],
    covers: ["configuration/simple-applied", "append/mismatch"],
  },
  {
    name: "removed-voters",
    size: 225_448,
    voters: 3,
    bounds: { terms: 2, entries: 3, requests: 2, messages: 1, duplicates: 0, crashes: 1, heartbeats: 0 },
    changes: [[remove("m2")], [remove("m3")]],
    covers: ["configuration/simple-applied", "configuration/refused-pending", "configuration/reverted"],
  },
  {
    name: "snapshots",
    size: 382_971,
    voters: 3,
    config: SNAPSHOTS,
    bounds: { terms: 1, entries: 2, requests: 1, messages: 2, duplicates: 0, crashes: 0, heartbeats: "unlimited" },
    covers: ["snapshot/sent", "snapshot/installed", "snapshot/ignored-log-matches", "snapshot/ignored-stale"],
  },
  {
    name: "snapshots-with-failover",
    size: 656_965,
    voters: 3,
    config: SNAPSHOTS,
    bounds: { terms: 2, entries: 2, requests: 1, messages: 1, duplicates: 0, crashes: 1, heartbeats: "unlimited" },
    covers: ["snapshot/sent", "snapshot/installed", "snapshot/refused-stale-term"],
  },
  {
    name: "replication",
    size: 1_553_817,
    voters: 3,
    bounds: { terms: 2, entries: 2, requests: 1, messages: 2, duplicates: "unlimited", crashes: 1, heartbeats: 0 },
    covers: ["append/duplicate", "append/conflict-truncated", "vote/reply-stale"],
  },
];

/** @param suite the suite `raft`, in which counterexamples are played */
export function raftWorlds(suite: AnySuite): SmallWorlds<RaftScenario> {
  return {
    of: { arbitrary: suite.arbitrary, system: suite.system },
    subject: "Raft",
    suiteProperties: suite.properties,
    worlds: WORLD_SPECS.map((spec) => raftWorld(suite, spec)),
    statesPerRun: 85,
  };
}
