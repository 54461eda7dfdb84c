import * as Schema from "effect/Schema";
import { numberedIds } from "../../../models/kernel/index.ts";
import type { RaftRequest } from "../../../models/raft/types.ts";
import { PointSchema, phasesWithPartition, scenarioFields } from "../../engine/harness/suite/scenario.ts";
import { integer, Milliseconds, withDefault } from "../../engine/harness/suite/schema.ts";
import { raftConfigFields } from "../members/raft-config.ts";

/** The cluster. Its members are called m1, m2, …: voters first, then learners, then spares. */
export const SystemSchema = Schema.Struct({
  voters: integer(1, 9),
  learners: withDefault(integer(0, 4), 0),
  /** Members that are not in the first configuration. Operators can add them. */
  spares: withDefault(integer(0, 4), 0),
  config: withDefault(Schema.Struct(raftConfigFields), {}),
  /** Settings that differ for some members, by their ids: a mixed cluster. */
  overrides: withDefault(
    Schema.Record(
      Schema.String,
      Schema.Struct({
        preVote: Schema.optionalKey(Schema.Boolean),
        checkQuorum: Schema.optionalKey(Schema.Boolean),
      }),
    ),
    {},
  ),
});

const at = { atMs: withDefault(Milliseconds, 0), on: Schema.optionalKey(PointSchema) };
/**
 * The fields of a request to a member. `to` is a member's id, a role such as `leader`, or `self` for the member that
 * reached the fault point in `on`.
 */
const request = { ...at, to: withDefault(Schema.String, "leader") };

const change = <K extends string>(kind: K) => Schema.Struct({ kind: Schema.Literal(kind), member: Schema.String });

/** The operations of clients and operators of a Raft cluster. */
export const OperationSchema = Schema.Union([
  /** Submits `count` proposals at once. Their commands are `command`, `command.1` and so on. */
  Schema.Struct({
    kind: Schema.Literal("propose"),
    ...request,
    command: Schema.String,
    count: withDefault(integer(1, 1000), 1),
  }),
  Schema.Struct({ kind: Schema.Literal("read"), ...request }),
  Schema.Struct({
    kind: Schema.Literal("changeMembership"),
    ...request,
    changes: Schema.Array(
      Schema.Union([
        change("addVoter"),
        change("addLearner"),
        change("promoteLearner"),
        change("demoteVoter"),
        change("removeMember"),
      ]),
    ).check(Schema.isMinLength(1)),
    joint: withDefault(Schema.Boolean, false),
  }),
  Schema.Struct({ kind: Schema.Literal("leaveJoint"), ...request }),
  /** Asks the leader to hand leadership over to a member. */
  Schema.Struct({ kind: Schema.Literal("transferLeadership"), ...request, target: Schema.String }),
]);

export const RaftScenarioSchema = Schema.Struct({
  ...scenarioFields,
  suite: Schema.Literal("raft"),
  phases: phasesWithPartition(60_000),
  system: SystemSchema,
  workload: withDefault(Schema.Array(OperationSchema), []),
});

export type RaftSystemSpec = typeof SystemSchema.Type;
export type RaftOperation = typeof OperationSchema.Type;
export type RaftScenario = typeof RaftScenarioSchema.Type;

export function memberIdsOf(system: Pick<RaftSystemSpec, "voters" | "learners" | "spares">): string[] {
  return numberedIds("m", system.voters + system.learners + system.spares);
}

/** Returns the requests that an operation sends to its member. */
export function requestsOf(operation: RaftOperation): readonly RaftRequest[] {
  switch (operation.kind) {
    case "propose": {
      const { command, count } = operation;
      return Array.from({ length: count }, (_, i) => ({
        kind: "propose",
        command: i === 0 ? command : `${command}.${i}`,
      }));
    }
    case "changeMembership":
      return [{ kind: "changeMembership", changes: operation.changes, joint: operation.joint }];
    case "transferLeadership":
      return [{ kind: "transferLeadership", to: operation.target }];
    case "read":
    case "leaveJoint":
      return [{ kind: operation.kind }];
  }
}
