/** Ready-made properties for programs and machines. */
export { atMostOnce } from "./at-most-once.ts";
export type { InvariantOptions } from "./functions.ts";
export { type LinearizableOptions, linearizable, type OperationOf } from "./linearizable.ts";
export type { Model, OperationFor } from "./models.ts";
export { noLostWrites } from "./no-lost-writes.ts";
export type {
  ElectionStatus,
  ExtendedRaftStatus,
  RaftGroupOption,
  RaftLogEntry,
  RaftOption,
  RaftStatus,
  StatusReader,
} from "./raft/status.ts";
export { type ReplicasConvergeOptions, replicasConverge } from "./replicas-converge.ts";
