import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { Reports, seatrial } from "../../test/cli.ts";

const reports = new Reports();
afterAll(() => reports.remove());

test("the story of a Node program has its functions, the changes of its exports, and what it waits for", async () => {
  const simulation = fileURLToPath(new URL("../../examples/replicated-table/simulation.ts", import.meta.url));
  const options = ["--seed", "1", "--runs", "1", "--workers", "1", "--reports", reports.path, "--verbose"];
  const { status, stdout, stderr } = await seatrial(["run", simulation, ...options]);
  expect(status, stderr).toBe(1);
  expect(stdout).toMatch(/runs \S*server\.ts:\d+[\s\S]*tell\s+\(\S*server\.ts:2\d/);
  expect(stdout).toMatch(/state: exports\.table\.key\d none → "value\d+"/);
  expect(stdout).toMatch(/What should happen next:\n +n\d (waits|has no timer)/);
}, 600_000);
