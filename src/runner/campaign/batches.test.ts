import { setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import { type BatchResult, type FoundViolation, joinBatches } from "../../engine/harness/campaign/campaign.ts";
import { raftSuite } from "../../raft-suites/raft/suite.ts";
import { type BatchTurn, runCampaign } from "./batches.ts";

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
    return { ...joinBatches([]), hashes: runs.map((run) => ({ run, hash: "1", events: 1 })) };
  };
  const interleaved = {
    runs: 4,
    make: async (runs: readonly number[]) => order.push(`files ${runs}`) > 0 && runs[0]! >= 1,
  };
  const { tally, ...end } = await runCampaign({ places, batchRuns: null, make }, plan, { ...options, interleaved });
  expect([end, tally.runHashes().match(/\d:/g)]).toEqual([{ stoppedBy: "bail", lastRun: 1 }, ["0:", "1:"]]);
  if (places === 1) expect(order).toEqual(["run 0", "files 0", "run 1", "files 1"]);
});

test("a batch has its turn after the lower runs and their interleaved work, in whatever order they end", async () => {
  const order: string[] = [];
  const make = async ([run]: readonly number[]) => {
    await setTimeout(10 * (3 - run!));
    return { ...joinBatches([]), hashes: [{ run: run!, hash: "1", events: 1 }] };
  };
  const screenBatch = async (batch: BatchResult, turn: BatchTurn) => {
    // Run 1 has nothing to decide, so it does not wait.
    if (batch.hashes[0]!.run !== 1) await turn;
    order.push(`run ${batch.hashes[0]!.run}`);
    return batch;
  };
  const interleaved = {
    runs: 3,
    make: (runs: readonly number[], turn: BatchTurn) => turn.then(() => order.push(`files ${runs}`) < 0),
  };
  const screened = { ...options, bail: false, screen: { screenBatch, isNew: async () => true }, interleaved };
  await runCampaign({ places: 3, batchRuns: 1, make }, { ...plan, runs: 3 }, screened);
  expect(order).toEqual(["run 1", "run 0", "files 0", "files 1", "run 2", "files 2"]);
});
