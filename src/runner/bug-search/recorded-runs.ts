/** The file of `bugs --record` and `bugs --recorded`: for each seeded bug, the number of a run that found it. */
import * as Schema from "effect/Schema";
import { integer } from "../../engine/harness/schema.ts";
import { RUNS_UNBOUNDED } from "../campaign/batches.ts";
import { readDocument } from "../loader/document.ts";

/** The options that determine which scenario a run number stands for. */
interface Search {
  readonly seed: number;
  readonly profile: string;
}

/** The number of the run that found each bug, by bug id. */
export type RecordedRuns = ReadonlyMap<string, number>;

const RecordedRunsSchema = Schema.Struct({
  format: Schema.Literal(1),
  seed: Schema.Int,
  profile: Schema.String,
  runs: Schema.Record(Schema.String, integer(0, RUNS_UNBOUNDED - 1)),
});

/** Reads a file of recorded runs. Throws UsageError if it is invalid, or was recorded with another seed or profile. */
export function readRecordedRuns(file: string, search: Search): RecordedRuns {
  const document = readDocument(file);
  const content = document.decode(RecordedRunsSchema);
  for (const field of ["seed", "profile"] as const) {
    const [recorded, asked] = [content[field], search[field]].map((value) => JSON.stringify(value));
    const message = `these runs were recorded with --${field} ${recorded}, and this command has ${asked}`;
    if (recorded !== asked) document.reject([{ path: [field], message }]);
  }
  return new Map(Object.entries(content.runs));
}

/** The text of the file, with one line for each bug in the order of the ids. */
export function renderRecordedRuns(runs: RecordedRuns, { seed, profile }: Search): string {
  const sorted = [...runs].sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true }));
  return `${JSON.stringify({ format: 1, seed, profile, runs: Object.fromEntries(sorted) }, null, 2)}\n`;
}
