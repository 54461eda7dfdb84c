import { expect, test } from "vitest";
import { type FoundViolation, joinBatches } from "../../engine/harness/campaign/campaign.ts";
import { raftSuite } from "../../raft-suites/raft/suite.ts";
import { runCampaign } from "./batches.ts";

const plan = { suite: "raft", profile: raftSuite.profiles.smoke!, seed: 1, runs: 5, shard: { index: 0, of: 1 } };
const options = { bail: true, selfCheck: false, secondsMax: 10, runSecondsMax: 10, signal: AbortSignal.any([]) };

test("a campaign that stops at a violation keeps it, even if its batch has made no generated run", async () => {
  const violation = { property: "test", explanation: "wrong", evidence: {}, event: 0, atUs: 0 };
  const make = async ([run]: readonly number[]) => ({
    ...joinBatches([]),
    violations: [{ run, violation, attempt: { search: "component-runs", index: 0 } } as FoundViolation],
  });
  const { tally, stoppedBy } = await runCampaign({ places: 2, batchRuns: 1, make }, plan, options);
  expect([stoppedBy, tally.violations.map(({ run }) => run)]).toEqual(["bail", [0]]);
});

test.each([
  [[{ run: 0, reason: "the operator keeps failing" }], [0]],
  [[], [0, 1, 2, 3, 4]],
])("a final batch ends a campaign only if that cannot pass: %j", async (unknown, expected) => {
  const made: number[] = [];
  const make = async (runs: readonly number[]) => {
    made.push(...runs);
    return { ...joinBatches([]), unknown, isFinal: true as const };
  };
  await runCampaign({ places: 1, batchRuns: 1, make }, plan, { ...options, bail: false });
  expect(made).toEqual(expected);
});

test.each([1, 3])("interleaved work follows its run, and its violation stops %i lanes at that run", async (places) => {
  const order: string[] = [];
  const make = async (runs: readonly number[]) => {
    order.push(`run ${runs}`);
    return { ...joinBatches([]), hashes: runs.map((run) => ({ run, hash: "1" })) };
  };
  const interleaved = {
    runs: 4,
    make: async (runs: readonly number[]) => order.push(`files ${runs}`) > 0 && runs[0]! >= 1,
  };
  const { tally, ...end } = await runCampaign({ places, batchRuns: null, make }, plan, { ...options, interleaved });
  expect([end, tally.runHashes().match(/\d:/g)]).toEqual([{ stoppedBy: "bail", lastRun: 1 }, ["0:", "1:"]]);
  if (places === 1) expect(order).toEqual(["run 0", "files 0", "run 1", "files 1"]);
});
