// Release 366bd7d wrote this recording, with a checkpoint after each request. It has definitions in groups
// of Kubernetes, with invalid schemas, rules and a conversion webhook; invalid roles and webhooks; a dry run; and a
// volume that is detached. Its last request creates a pod that is refused today.
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { runScenario } from "../../engine/harness/run/run.ts";
import { decode } from "../../engine/harness/suite/schema.ts";
import { type ServedScenario, servedSuite } from "./suite.ts";

const text = readFileSync(new URL("../../../test/package/testdata/served-lenient.json", import.meta.url), "utf8");
const whole: ServedScenario = decode(servedSuite.schema, JSON.parse(text), "the recording");
const last = whole.workload.findIndex((event) => JSON.stringify(event).includes("refused-today"));
const beginning = { ...whole, workload: whole.workload.slice(0, last) };

test("a recording of the release replays as it was, by the rules of the release", () => {
  expect(runScenario(servedSuite, beginning).verdict).toEqual({ kind: "holds" });
});

test("one that cannot is undecided, names the likely cause, and runs to its end", () => {
  const { verdict, virtualUs } = runScenario(servedSuite, whole);
  const reason = expect.stringMatching(/an early 0\.1\.0 release made this recording.*Pod "refused-today" is invalid/);
  expect(verdict).toEqual({ kind: "unknown", reason });
  expect(virtualUs).toBeGreaterThanOrEqual(whole.phases.chaosMs * 1000);
});
