import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { seatrial } from "../../../test/cli.ts";

const folder = mkdtempSync(join(tmpdir(), "contract-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function run(name: string, ...more: readonly string[]) {
  const options = ["--seed", "1", "--runs", "40", "--workers", "1", "--reports", join(folder, name)];
  const { status, stdout } = await seatrial(["run", `contract/${name}.mjs`, ...options, ...more]);
  const replay = /Replay: npx seatrial (.*)/.exec(stdout)?.[1]?.split(" ") ?? [];
  return { status, text: stdout.replace(/\s+/g, " "), replay };
}

test("a disk that changes in place loses the same writes as a pure one", async () => {
  const { status, text } = await run("disk-changed-in-place", "--verbose");
  expect(status).toBe(1);
  const runs = [...text.matchAll(/no lost writes[^,]*, (violated \d+ times, first in run \d+)/g)].map(
    ([, found]) => found,
  );
  expect(runs).toEqual([runs[0], runs[0]]);
});

test("an exception is a violation that is shrunk, saved and replayed", async () => {
  const { status, text, replay } = await run("step-throws", "--verbose");
  expect(status).toBe(1);
  expect(text).toMatch(
    /throws Error: unreachable: a third holder \(at contract\/step-throws.mjs:8:\d+\).* to 3 faults/,
  );
  expect(readdirSync(join(folder, "step-throws", "failures"))).toHaveLength(1);
  expect(await seatrial(replay)).toMatchObject({ status: 1, stdout: expect.stringContaining("✗ no process throws") });
});

test.each([
  ["unknown-receiver", /sends to "B", which is not a process \(did you mean b\?\)[\s\S]*unknown-receiver.mjs:9:/],
  ["impure-step", /depends on Math.random\(\) \(result.state.sum[\s\S]*impure-step.mjs:7:/],
  ["hidden-state", /another result when it is repeated \(result.state.ticket[\s\S]*hidden-state.mjs:8:/],
])("%s is a breach of the contract, in a campaign and in its replay", async (name, message) => {
  const { status, text, replay } = await run(name);
  expect(status).toBe(2);
  expect(text).toMatch(/A breach of the machine contract ended 40 runs: .* the step of a for the request/);
  expect(text).toMatch(message);
  expect(text).not.toMatch(/internal error|VIOLATED/);
  const replayed = await seatrial(replay);
  expect(replayed.status).toBe(2);
  expect(replayed.stdout + replayed.stderr).toMatch(message);
});
