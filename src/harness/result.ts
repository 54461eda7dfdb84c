import * as Schema from "effect/Schema";
import { FileCoverageSchema } from "./code-coverage.ts";
import { described, withDefault } from "./schema.ts";

const Count = Schema.Int;

/** Violations of a property that seem to have the same cause. */
export const ViolationSchema = Schema.Struct({
  property: Schema.String,
  explanation: Schema.String,
  scenarioFile: described(
    Schema.NullOr(Schema.String),
    "The failure file; null if it could not be written, or if the scenario is the user's own file.",
  ),
  run: described(
    Schema.NullOr(Count),
    "The number of the run in the campaign; null for a file that was tried before the generated runs.",
  ),
  occurrences: described(Count, "How many runs violated the property for this cause."),
  traceHash: Schema.String,
  eventsBefore: Count,
  eventsAfter: Count,
  actionsBefore: described(Count, "How many faults and operations the scenario had before shrinking."),
  actionsAfter: Count,
  shrinkExecutions: described(Count, "How often shrinking executed a scenario; 0 if it was not shrunk."),
  shrinkSeconds: Schema.Number,
  replay: described(
    Schema.NullOr(Schema.String),
    "The command that replays the failure. It needs no file that the campaign wrote.",
  ),
  page: Schema.optionalKey(described(Schema.String, "The page about the failure, if `--html` asked for one.")),
  story: Schema.optionalKey(
    described(Schema.Array(Schema.String), "The events that led to the violation, as `replay` prints them."),
  ),
});

/** A known finding that runs have shown. Such runs do not count as violations. */
export const KnownFindingSchema = Schema.Struct({
  id: Schema.String,
  title: Schema.String,
  reference: Schema.String,
  affects: Schema.String,
  properties: described(Schema.Array(Schema.String), "The properties that the runs violated."),
  runs: described(Count, "How many generated runs show it."),
  files: described(Count, "How many files of earlier failures and named scenarios show it."),
  scenario: described(Schema.NullOr(Schema.String), "The scenario that the finding names; null if it names none."),
  example: described(Schema.NullOr(Schema.String), "The failure file of one of the generated runs."),
  replay: described(
    Schema.NullOr(Schema.String),
    "The command that replays the scenario, or the example if there is no scenario.",
  ),
});

/** One suite of a campaign. */
export const SuiteResultSchema = Schema.Struct({
  suite: Schema.String,
  properties: described(
    Schema.Array(
      Schema.Struct({
        id: Schema.String,
        kind: Schema.Literals(["always", "eventually", "sometimes"]),
        source: Schema.String,
        required: Schema.optionalKey(
          described(
            Schema.Boolean,
            "A `sometimes` property that a campaign of default size must reach in order to pass.",
          ),
        ),
      }),
    ),
    "The properties that were checked in each run.",
  ),
  verdict: Schema.Literals(["holds", "violated", "unknown"]),
  runs: Count,
  plannedRuns: Schema.optionalKey(
    described(Schema.NullOr(Count), "The generated runs that all parts were to make; null if only time limits them."),
  ),
  runsToReach: Schema.optionalKey(
    described(Count, "From this many generated runs on, every `required` property must have been reached."),
  ),
  interrupted: Schema.optionalKey(described(Schema.Boolean, "Whether an interrupt stopped this suite.")),
  corpus: described(
    Count,
    "How many files were tried before the generated runs: earlier failures and named scenarios.",
  ),
  mended: described(Schema.Array(Schema.String), "Files of earlier failures whose scenarios hold now."),
  events: Count,
  virtualSeconds: Schema.Number,
  wallSeconds: Schema.Number,
  eventsPerSecond: Schema.Number,
  violations: Schema.Array(ViolationSchema),
  knownFindings: withDefault(Schema.Array(KnownFindingSchema), []),
  unknown: Schema.Array(
    Schema.Struct({
      run: Schema.NullOr(Count),
      reason: Schema.String,
      replay: Schema.optionalKey(described(Schema.String, "The command that replays the run. The first few have it.")),
    }),
  ),
  reached: described(
    Schema.Record(Schema.String, Count),
    "How many runs reached each `sometimes` property. 0 is a gap in the campaign.",
  ),
  firstReached: Schema.optionalKey(
    described(Schema.Record(Schema.String, Count), "The first generated run that reached each `sometimes` property."),
  ),
  excused: described(
    Count,
    "How many runs did not have to meet liveness properties, because their faults explain why the system did not come to rest.",
  ),
  excuses: withDefault(
    Schema.Record(Schema.String, Count),
    {},
    "The same runs by explanation, with … in place of names and numbers.",
  ),
  faults: described(Schema.Record(Schema.String, Count), "How many faults struck, by kind."),
  coverage: described(
    Schema.Struct({
      columns: Schema.Array(Schema.String),
      rows: Schema.Record(Schema.String, Schema.Array(Count)),
      rules: Schema.optionalKey(
        described(Schema.Array(Schema.String), "The rules that the suite lists. Only they count as rule coverage."),
      ),
      neverTaken: described(Schema.Array(Schema.String), "Rules that no run took."),
      firstRuns: Schema.optionalKey(
        described(
          Schema.Record(Schema.String, Schema.Array(Count)),
          "For each cell of `rows`, the first generated run that counted there; -1 if none did.",
        ),
      ),
    }),
    "How often each kind of message arrived and each rule was taken, by the kinds of fault that were active; `none` comes first.",
  ),
  code: Schema.optionalKey(
    described(
      Schema.Array(FileCoverageSchema),
      "With `--coverage`: the files that the suite tests, and which parts of them its runs executed.",
    ),
  ),
  hash: described(Schema.String, "A hash of the trace hashes of all generated runs, in order."),
  runHashes: Schema.optionalKey(
    described(
      Schema.String,
      "The trace hash of each run, as `run:hash` with spaces between. Only a part of a campaign has it (`--shard`): `seatrial report` adds up such parts.",
    ),
  ),
});

/** What `seatrial run --json FILE` writes. The totals are over all suites. */
export const CampaignResultSchema = Schema.Struct({
  format: Schema.Literal(1),
  seatrial: Schema.String,
  node: Schema.String,
  verdict: Schema.Literals(["holds", "violated", "unknown"]),
  profile: Schema.String,
  seed: Count,
  shard: Schema.Struct({ index: Count, of: Count }),
  schedule: Schema.optionalKey(described(Schema.String, "The value of `--schedule`.")),
  manifests: Schema.optionalKey(described(Schema.String, "The value of `--manifests`.")),
  plannedSuites: Schema.optionalKey(
    described(Schema.Array(Schema.String), "The suites that the campaign was to run, including those that it did not."),
  ),
  missingParts: Schema.optionalKey(
    described(
      Schema.Array(Schema.Struct({ index: Count, of: Count })),
      "The parts that `seatrial report` lacked when it added up the campaign.",
    ),
  ),
  coverageFailures: Schema.optionalKey(
    described(
      Schema.Array(Schema.String),
      "Unmet thresholds of `--min-coverage`, and regressions against `--baseline`.",
    ),
  ),
  workers: Count,
  interrupted: described(
    Schema.Boolean,
    "Whether an interrupt stopped the campaign. The file then has the results up to that moment.",
  ),
  stoppedBy: described(
    Schema.NullOr(Schema.Literals(["interrupt", "time", "bail"])),
    "Why the campaign made fewer runs than planned; null if it made all.",
  ),
  runs: Count,
  events: Count,
  virtualSeconds: Schema.Number,
  wallSeconds: Schema.Number,
  eventsPerSecond: Schema.Number,
  violations: Schema.Array(Schema.Struct({ ...ViolationSchema.fields, suite: Schema.String })),
  knownFindings: withDefault(Schema.Array(Schema.Struct({ ...KnownFindingSchema.fields, suite: Schema.String })), []),
  reached: Schema.Record(Schema.String, Count),
  hash: described(
    Schema.String,
    "A hash of the hashes of the suites, in order; with one suite, the hash of that suite.",
  ),
  suites: Schema.Array(SuiteResultSchema),
  unusedCode: Schema.optionalKey(
    described(
      Schema.Array(FileCoverageSchema),
      "With `--coverage`: files that no suite of the campaign loads. They count as not covered.",
    ),
  ),
  reasons: Schema.optionalKey(
    described(
      Schema.Array(Schema.String),
      "Why the campaign does not pass, beside its violations: one sentence for each reason.",
    ),
  ),
  faults: described(
    Schema.Array(
      Schema.Struct({
        suite: Schema.String,
        run: Schema.NullOr(Count),
        seed: Count,
        message: described(Schema.String, "What happened, followed by the stack."),
        replay: withDefault(Schema.NullOr(Schema.String), null, "The command that shows where it happens."),
      }),
    ),
    "Errors of seatrial itself or of a model, such as a worker that died, with the run that it was making.",
  ),
});

/** A row of `seatrial bugs --json FILE`. */
export const BugResultSchema = Schema.Struct({
  id: Schema.String,
  title: Schema.String,
  suite: Schema.String,
  found: Schema.Boolean,
  property: described(Schema.NullOr(Schema.String), "The property that found the bug; null if none did."),
  runs: Count,
  seconds: Schema.Number,
  recorded: Schema.optionalKey(
    described(Schema.Boolean, "Whether a run of `--recorded` found it. `runs` and `seconds` then measure no search."),
  ),
  faults: described(Schema.NullOr(Count), "How many faults the shrunk scenario has."),
  operations: Schema.NullOr(Count),
  shrinkExecutions: Schema.NullOr(Count),
  failureFile: Schema.NullOr(Schema.String),
  replays: described(
    Schema.NullOr(Schema.Boolean),
    "Whether the failure file gave the same hash when it was run again; null if the bug was not found.",
  ),
});

export const BugsResultSchema = Schema.Struct({
  format: Schema.Literal(1),
  seatrial: Schema.String,
  node: Schema.String,
  seed: Count,
  secondsMax: described(Schema.Number, "The time limit for each bug, in seconds."),
  bugs: Schema.Array(BugResultSchema),
  unbroken: described(
    Schema.Array(Schema.String),
    "The `always` and `eventually` properties that found no bug. Empty unless all bugs were run.",
  ),
});

export type KnownFindingRow = typeof KnownFindingSchema.Type;
export type ViolationRow = typeof ViolationSchema.Type;
export type SuiteResult = typeof SuiteResultSchema.Type;
export type CampaignResult = typeof CampaignResultSchema.Type;
export type BugResult = typeof BugResultSchema.Type;
export type BugsResult = typeof BugsResultSchema.Type;
