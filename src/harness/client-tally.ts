/** Counts of what the clients of a program were told, in one run or in many. */
import * as Schema from "effect/Schema";
import { described, optional } from "../simulator/schema.ts";

const Counts = Schema.Record(Schema.String, Schema.Int);

export const ClientTallySchema = Schema.Struct({
  answers: optional(Counts, "How many requests got each HTTP status, or why they got none. Left out: none is planned."),
  probes: optional(Counts, "The same for probes."),
  clients: optional(Counts, "How many client functions `finished`, `gave up` without an answer, or were `stopped`."),
  sample: optional(
    Schema.Struct({
      faults: described(Schema.Int, "How many faults its scenario has."),
      lines: Schema.Array(Schema.String),
    }),
    "Some answers and the program's output, from a run in which no request, probe or client succeeded.",
  ),
});

export type ClientTally = typeof ClientTallySchema.Type;

/** Whether a label of `answers`, `probes` or `clients` counts as a success. */
export function isSuccess(label: string): boolean {
  return label === "finished" || Number(label) < 400;
}
