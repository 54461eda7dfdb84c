import * as Schema from "effect/Schema";
import type { Micros } from "../../../models/kernel/index.ts";
import type { Configuration, MemberId, RaftConfig } from "../../../models/raft/types.ts";
import { expectedAt, integer, numberIn, type ValidationError, withDefault } from "../../engine/harness/suite/schema.ts";

/** The scenario fields that configure Raft members: the fields of RaftConfig, with durations in milliseconds. */
export const raftConfigFields = {
  heartbeatIntervalMs: withDefault(numberIn(1, 60_000), 100),
  electionTimeoutMs: withDefault(numberIn(2, 600_000), 1000),
  electionTimeoutMaxMs: withDefault(numberIn(2, 600_000), 2000),
  preVote: withDefault(Schema.Boolean, true),
  checkQuorum: withDefault(Schema.Boolean, true),
  readMode: withDefault(Schema.Literals(["readIndex", "lease"]), "readIndex"),
  clockDriftBound: withDefault(numberIn(1, 2), 1.1),
  pipelining: withDefault(Schema.Boolean, true),
  inflightAppendsMax: withDefault(integer(1, 1024), 8),
  entriesPerAppendMax: withDefault(integer(1, 10_000), 16),
  fastBackup: withDefault(Schema.Boolean, true),
  snapshotEntries: withDefault(integer(0, 1_000_000), 0),
  snapshotCatchUpEntries: withDefault(integer(0, 1_000_000), 5),
  pendingProposalsMax: withDefault(integer(1, 1_000_000), 256),
  promotionLagMax: withDefault(integer(0, 1_000_000), 10),
  forwardReads: withDefault(Schema.Boolean, true),
  autoLeave: withDefault(Schema.Boolean, true),
} as const;

export type RaftConfigSpec = Schema.Struct.Type<typeof raftConfigFields>;

/** Converts milliseconds, the unit of scenarios, into microseconds, the unit of machines. */
export function msToUs(ms: number): Micros {
  return Math.round(ms * 1000);
}

/**
 * Builds a member's RaftConfig from the scenario's settings. Every field is listed explicitly, so that all
 * configurations have the same object shape, because members read theirs at every step.
 */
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
    heartbeatIntervalUs: msToUs(heartbeatIntervalMs),
    electionTimeoutUs: msToUs(electionTimeoutMs),
    electionTimeoutMaxUs: msToUs(electionTimeoutMaxMs),
  };
}

/** Returns an error for the first inconsistency between the Raft fields in `system.config`, or null. */
export function raftConfigError(config: RaftConfigSpec): ValidationError | null {
  const expected = (field: keyof RaftConfigSpec, what: string) => expectedAt(["system", "config", field], what);
  if (config.electionTimeoutMaxMs < config.electionTimeoutMs)
    return expected("electionTimeoutMaxMs", "at least electionTimeoutMs");
  if (config.heartbeatIntervalMs >= config.electionTimeoutMs)
    return expected("heartbeatIntervalMs", "less than electionTimeoutMs");
  if (config.readMode === "lease" && !config.checkQuorum)
    return expected("readMode", "readIndex, because lease reads need checkQuorum");
  return null;
}
