import { expect, test } from "vitest";
import { hashTexts } from "../../simulator/hash.ts";
import { RunHashes } from "./run-hashes.ts";

test("hashes count in the order of their runs, whatever the order in which they come", () => {
  const hashOf = (run: number) => hashTexts([String(run)]);
  const runs = Array.from({ length: 1000 }, (_, i) => Math.imul(i, 0x9e3779b1) >>> 0);
  const hashes = new RunHashes();
  for (const run of runs) hashes.add(run, hashOf(run));
  expect(hashes.digest()).toBe(hashTexts(runs.toSorted((a, b) => a - b).map(hashOf)));
  expect(hashes.text()).toBe(runs.map((run) => `${run}:${hashOf(run)}`).join(" "));
});
