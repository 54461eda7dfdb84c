import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { type PackedRecording, packStates } from "../web/packing.ts";
import { recordRun } from "../web/recording.ts";
import { redacted, redactorFor } from "./redaction.ts";

/** Runs a scenario, and records the data that its page shows, without secrets. */
export function recordForPage(suite: AnySuite, scenario: Scenario): PackedRecording {
  const { processes, rows, faults, states, times, result } = recordRun(suite, scenario);
  const { concealed, recordedState = (state: unknown) => state } = suite.system(scenario);
  const redactor = redactorFor(suite, scenario);
  const kept = [...states].flatMap(([id, snapshots]) => {
    const own = snapshots.map(({ moment, state }) => ({ moment, state: state === null ? null : recordedState(state) }));
    return own.some(({ state }) => state === undefined) ? [] : [[id, own] as const];
  });
  return {
    processes,
    times,
    // Only a page that repeats the run compares hashes.
    hashes: [],
    result: redacted(suite, { scenario }, result),
    faults: redactor.data(faults),
    // The names of processes stay, even if a secret has the same value.
    rows: rows.map((row) => ({ ...redactor.data(row), who: row.who, whom: row.whom, target: row.target })),
    states: packStates(new Map(kept), redactor.after(concealed)),
  };
}
