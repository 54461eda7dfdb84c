import { isObject } from "../../models/kernel/index.ts";
import type { StateFormat } from "../../src/engine/checkers/state-format.ts";

export const STORE_STATE: StateFormat = {
  owner: "a member of the store model",
  advice:
    "For a store of your own, use linearizable, noLostWrites, atMostOnce, replicasConverge or the option raft; see docs/guides/invariants.md",
  matches: ({ config }) => isObject(config) && config["kind"] === "member" && isObject(config["raft"]),
};
