import * as Schema from "effect/Schema";
import { clusterFields } from "../../cluster/scenario/scenario.ts";

/** The same fields as in a scenario of `control-plane`. */
export const SchedulerScenarioSchema = Schema.Struct({ ...clusterFields, suite: Schema.Literal("scheduler") });

export type SchedulerScenario = typeof SchedulerScenarioSchema.Type;
