import * as Schema from "effect/Schema";
import { phasesSchema, type Scenario, scenarioFields } from "../../../engine/harness/suite/scenario.ts";
import { decode, withDefault } from "../../../engine/harness/suite/schema.ts";
import { type ClusterOperation, OperationSchema } from "./operations.ts";
import { type ClusterSpec, SystemSchema } from "./schema.ts";

/** A scenario of any suite with a cluster. */
export type ClusterScenario = Scenario<ClusterSpec, ClusterOperation>;

/** The fields of a cluster scenario, without `suite`. */
export const clusterFields = {
  ...scenarioFields,
  // With the durations of a real cluster, recovery takes minutes. A run ends as soon as everything has settled.
  phases: phasesSchema(600_000),
  system: SystemSchema,
  workload: withDefault(Schema.Array(OperationSchema), []),
};

const ClusterScenarioSchema = Schema.Struct({ ...clusterFields, suite: Schema.String });

/** Adds defaults to the `parts` of a scenario. Throws if a field does not fit the schema. */
export function scenarioWith(parts: object): ClusterScenario {
  const defaults = { suite: "control-plane", system: {}, phases: { chaosMs: 0 } };
  return decode(ClusterScenarioSchema, { ...defaults, ...parts }, "a scenario of a cluster");
}
