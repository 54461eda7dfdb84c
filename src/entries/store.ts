/** `seatrial/store`: the model of an etcd-like store and its client, with their properties and their suite. */

export { storeClient } from "../../models/client/index.ts";
export type { ClientConfig, ClientRequest, ClientTypes, StoreWorldTypes } from "../../models/client/types.ts";
export { storeMember } from "../../models/store/index.ts";
export type {
  KeyValue,
  MemberConfig,
  MemberState,
  MemberTypes,
  RaftRules,
  StoreRequest,
  StoreResponse,
} from "../../models/store/types.ts";
export { type StoreProperty, storeProperties } from "../../properties/store/index.ts";
export type { StoreScenario } from "../raft-suites/store/scenario.ts";
export { storeSuite } from "../raft-suites/store/suite.ts";
