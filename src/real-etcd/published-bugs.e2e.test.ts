import process from "node:process";
import { beforeEach, expect, test } from "vitest";
import { runScenario } from "../engine/harness/run/run.ts";
import { loadScenario } from "../runner/scenarios/scenarios.ts";
import { replayScenario } from "../runner/tasks/replay.ts";
import { loadStore } from "./index.ts";

/** Each bug has a faulty release, and the lines of its story that show the cause. */
const BUGS = [
  ["13766", "v3.5.2", /pauses in .*consistent index 7, .* revision 4.*current-rev=3.*skips index 7/s],
  ["14370", "v3.5.2", /applies index 5.*: revision 2.*power failure.*log up to index 4/s],
  ["14685", "v3.5.2", /applies index 5.*defragment.*consistent index 4.*current-rev=2.*applies index 5/s],
  ["15220", "v3.5.2", /from revision 2.*asks for the progress.*no changes up to revision 2/s],
  ["15271", "v3.5.2", /"v2" at revision 2.*applied snapshot.*"v2" at revision 2/s],
  ["18089", "v3.5.2", /deleted, revision (\d+).*compact-revision=\1 .*from revision \1/s],
  ["18667", "v3.5.2", /get k2 at revision 1, put .*must fail .* leave revision 9.* at revision 11/s],
  ["20221-progress", "v3.5.2", /from revision 20.*no changes up to revision 3/s],
  ["19179", "v3.5.17", /deleted, revision 4.*resume scheduled compaction .*revision=4.*from revision 4/s],
  ["20221-events", "v3.5.17", /from revision 20.*applied snapshot.*at revision 14/s],
] as const;

const suites = new Map<string | undefined, ReturnType<typeof loadStore>>();

function suiteOf(release?: string) {
  const suite = suites.get(release) ?? loadStore({ suite: "store", ...(release && { release }) });
  suites.set(release, suite);
  if (typeof suite === "string") throw new Error(suite);
  return suite;
}

beforeEach(({ skip }) => {
  if (process.env["SEATRIAL_UPSTREAM"] !== "1") skip("SEATRIAL_UPSTREAM=1 runs it: its builds take minutes");
});

test.each(BUGS)("etcd#%s shows in %s, but not in the pinned release", { timeout: 900_000 }, (id, release, cause) => {
  const faulty = suiteOf(release);
  const { scenario } = loadScenario([faulty], `src/real-etcd/testdata/published-bugs/${id}.yaml`);
  const { outcome, story } = replayScenario(faulty, { suite: "store", scenario });
  expect(outcome).toMatchObject({ result: { verdict: { violation: { property: scenario.expect!.regressionOf } } } });
  expect(story.map(({ what }) => what).join("\n")).toMatch(cause);
  expect(runScenario(suiteOf(), scenario).verdict).toEqual({ kind: "holds" });
});
