/** The part of a suite's result that describes the effect of a change. */
import * as Schema from "effect/Schema";
import { addCounts, sortedByKey, sumBy } from "../../simulator/collections.ts";
import { described, optional } from "../../simulator/schema.ts";
import { smallerOf } from "../campaign/change-effect.ts";

const Count = Schema.Int;
const Texts = Schema.Array(Schema.String);
const PLACE = { name: Schema.String, file: Schema.String, line: Count };

const ChangedFunctionSchema = Schema.Struct({
  ...PLACE,
  reached: described(Count, "How many runs called it in a step, a boot or a function of the disk."),
  compared: described(Count, "In how many of them the base's machine repeated such a call."),
  differed: described(Count, "In how many of them such a call had another result at the base."),
  outside: described(Count, "How many runs called it outside the machines, as they call a property."),
});

const SmallestStepSchema = Schema.Struct({
  action: described(Schema.String, "The process and its input."),
  atMs: Schema.Number,
  differences: described(
    Schema.Array(Schema.Struct({ subject: Schema.String, before: Schema.String, after: Schema.String })),
    "The effects and the field of the state that differ, with their values at the base and with the change.",
  ),
  replay: described(Schema.NullOr(Schema.String), "The command that replays its run. It needs no base."),
  rank: described(
    Schema.String,
    "The part of a campaign with the first rank in alphabetical order has the smallest step.",
  ),
});

export const ChangeSchema = Schema.Struct({
  runs: described(Count, "How many generated runs, component runs and directed runs were watched."),
  reachingRuns: described(Count, "How many of them reached a changed function."),
  differingRuns: described(Count, "How many of them had a step that differs from the base's."),
  differingElsewhere: described(Count, "How many of them had such a step that called no changed function."),
  functions: described(Schema.Array(ChangedFunctionSchema), "The functions that are new or have other code."),
  values: described(
    Schema.Array(Schema.Struct(PLACE)),
    "The changed constants and other code that runs when a module loads. Their uses are not counted.",
  ),
  addedFiles: Texts,
  removedFiles: Texts,
  obstacles: described(
    Schema.Record(Schema.String, Count),
    "The reasons why steps were not compared, each with its number of runs; 0 if it concerns the whole campaign.",
  ),
  smallest: optional(SmallestStepSchema, "The smallest step that differs from the base's."),
});

export type ChangeResult = typeof ChangeSchema.Type;
export type ChangedFunction = typeof ChangedFunctionSchema.Type;

/** Adds up the results of the shards of a campaign. A shard that could not compare any step lists no functions. */
export function mergeChanges(parts: readonly ChangeResult[]): ChangeResult {
  const first = parts.find(({ runs }) => runs > 0) ?? parts[0]!;
  const obstacles: Record<string, number> = {};
  for (const part of parts) addCounts(obstacles, part.obstacles);
  const smallest = parts.map((part) => part.smallest ?? null).reduce(smallerOf);
  return {
    ...first,
    runs: sumBy(parts, ({ runs }) => runs),
    reachingRuns: sumBy(parts, ({ reachingRuns }) => reachingRuns),
    differingRuns: sumBy(parts, ({ differingRuns }) => differingRuns),
    differingElsewhere: sumBy(parts, ({ differingElsewhere }) => differingElsewhere),
    functions: first.functions.map((one, i) => {
      const sum = (field: "reached" | "compared" | "differed" | "outside") =>
        sumBy(parts, ({ functions }) => functions[i]?.[field] ?? 0);
      const ofSteps = { reached: sum("reached"), compared: sum("compared"), differed: sum("differed") };
      return { ...one, ...ofSteps, outside: sum("outside") };
    }),
    obstacles: sortedByKey(obstacles),
    ...(smallest !== null && { smallest }),
  };
}
