/** `seatrial/raft`: the model of Raft as a pure state machine, with its properties and its suite. */

export { raft, raftRules, simpleConfiguration } from "../../models/raft/index.ts";
export type {
  Application,
  Configuration,
  Entry,
  RaftConfig,
  RaftMessage,
  RaftRequest,
  RaftResponse,
  RaftState,
  RaftTypes,
} from "../../models/raft/types.ts";
export { type RaftProperty, raftProperties } from "../../properties/raft/index.ts";
export type { RaftScenario } from "../raft-suites/raft/scenario.ts";
export { raftSuite } from "../raft-suites/raft/suite.ts";
