import * as Schema from "effect/Schema";
import type { Micros } from "../../../models/kernel/index.ts";
import type { Configuration, MemberId, RaftConfig } from "../../../models/raft/types.ts";
import { defaulting, whole, within } from "../../harness/schema.ts";
import type { Contradiction } from "./name-checks.ts";

/** The configuration of members in a scenario: the fields of RaftConfig, with durations in milliseconds. */
export const raftConfigFields = {
  heartbeatIntervalMs: defaulting(within(1, 60_000), 100),
  electionTimeoutMs: defaulting(within(2, 600_000), 1000),
  electionTimeoutMaxMs: defaulting(within(2, 600_000), 2000),
  preVote: defaulting(Schema.Boolean, true),
  checkQuorum: defaulting(Schema.Boolean, true),
  readMode: defaulting(Schema.Literals(["readIndex", "lease"]), "readIndex"),
  clockDriftBound: defaulting(within(1, 2), 1.1),
  pipelining: defaulting(Schema.Boolean, true),
  inflightAppendsMax: defaulting(whole(1, 1024), 8),
  entriesPerAppendMax: defaulting(whole(1, 10_000), 16),
  fastBackup: defaulting(Schema.Boolean, true),
  snapshotEntries: defaulting(whole(0, 1_000_000), 0),
  snapshotCatchUpEntries: defaulting(whole(0, 1_000_000), 5),
  pendingProposalsMax: defaulting(whole(1, 1_000_000), 256),
  promotionLagMax: defaulting(whole(0, 1_000_000), 10),
  forwardReads: defaulting(Schema.Boolean, true),
  autoLeave: defaulting(Schema.Boolean, true),
} as const;

export type RaftConfigSpec = Schema.Struct.Type<typeof raftConfigFields>;

/** Converts milliseconds, the unit of scenarios, into microseconds, the unit of machines. */
export function us(ms: number): Micros {
  return Math.round(ms * 1000);
}

/** Names every field, so that all configurations have one shape: members read theirs at every step. */
export function raftConfigOf(spec: RaftConfigSpec, id: MemberId, initialConfiguration: Configuration): RaftConfig {
  const { heartbeatIntervalMs, electionTimeoutMs, electionTimeoutMaxMs } = spec;
  return {
    preVote: spec.preVote,
    checkQuorum: spec.checkQuorum,
    readMode: spec.readMode,
    clockDriftBound: spec.clockDriftBound,
    pipelining: spec.pipelining,
    inflightAppendsMax: spec.inflightAppendsMax,
    entriesPerAppendMax: spec.entriesPerAppendMax,
    fastBackup: spec.fastBackup,
    snapshotEntries: spec.snapshotEntries,
    snapshotCatchUpEntries: spec.snapshotCatchUpEntries,
    pendingProposalsMax: spec.pendingProposalsMax,
    promotionLagMax: spec.promotionLagMax,
    forwardReads: spec.forwardReads,
    autoLeave: spec.autoLeave,
    id,
    initialConfiguration,
    heartbeatIntervalUs: us(heartbeatIntervalMs),
    electionTimeoutUs: us(electionTimeoutMs),
    electionTimeoutMaxUs: us(electionTimeoutMaxMs),
  };
}

/** The first contradiction between Raft's fields in `system.config`. */
export function raftConfigContradiction(config: RaftConfigSpec): Contradiction | null {
  if (config.electionTimeoutMaxMs < config.electionTimeoutMs)
    return { path: ["system", "config", "electionTimeoutMaxMs"], message: "Expected at least electionTimeoutMs" };
  if (config.heartbeatIntervalMs >= config.electionTimeoutMs)
    return { path: ["system", "config", "heartbeatIntervalMs"], message: "Expected less than electionTimeoutMs" };
  if (config.readMode === "lease" && !config.checkQuorum)
    return {
      path: ["system", "config", "readMode"],
      message: "Expected readIndex, because lease reads need checkQuorum",
    };
  return null;
}
