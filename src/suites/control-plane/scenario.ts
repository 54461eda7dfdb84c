import * as Schema from "effect/Schema";
import { clusterFields } from "../../cluster/scenario/scenario.ts";

export const ControlPlaneScenarioSchema = Schema.Struct({
  ...clusterFields,
  suite: Schema.Literal("control-plane"),
});
