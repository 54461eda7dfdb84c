import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { Reports, seatrial } from "../../../test/cli.ts";
import type { Failure } from "../../engine/harness/results/failure.ts";

const files = new Reports();
afterAll(() => files.remove());

test("workers find, shrink, store, replay and show the failure of a client", async () => {
  const reports = files.at("cli");
  const module = fileURLToPath(new URL("../../../examples/seat-booking/simulation.ts", import.meta.url));
  const options = ["--seed", "1", "--runs", "20", "--workers", "1", "--bail", "--self-check", "--html"];
  const found = await seatrial(["run", module, ...options, "--reports", reports]);
  expect(found.stdout).toMatch(/✗ client assertions[\s\S]*Open in a browser/);
  const file = readdirSync(files.at("cli", "failures")).find((name) => name.endsWith(".json"))!;
  const { scenario, origin } = files.json<Failure>("cli", "failures", file);
  expect(scenario.workload).toHaveLength(2);
  const bySeed = ["1", "--suite", "seat-booking", "--run", String(origin!.run)];
  for (const what of [[files.at("cli", "failures", file)], bySeed]) {
    const replayed = await seatrial(["replay", ...what, "--suites", module]);
    expect([replayed.status, replayed.stdout]).toEqual([1, expect.stringContaining("has booked seat")]);
  }
}, 600_000);
