import { isObject } from "../../models/kernel/index.ts";
import type { StateFormat } from "../../src/engine/checkers/state-format.ts";

export const CLUSTER_STATE: StateFormat = {
  owner: "a simulated Kubernetes cluster",
  advice:
    "Give simulate the option cluster, or write the property with always or eventually; see docs/guides/operators.md",
  matches: ({ config }) => isObject(config) && config["kind"] === "apiServer",
};
