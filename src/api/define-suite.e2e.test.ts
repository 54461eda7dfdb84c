import { readdirSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { inProcess, Reports } from "../../test/cli.ts";

const MODULE = `
import { always, fc } from "${new URL("../index.ts", import.meta.url)}";
import { counter } from "${new URL("../../test/fixtures/counter.ts", import.meta.url)}";

export const SUITES = [{
  name: "minimal",
  arbitrary: () => fc.nat(100).map((atMs) => ({ workload: [{ kind: "request", atMs, to: "a", body: { kind: "add" } }] })),
  system: () => ({ processes: [{ id: "a", host: "a", machine: counter, config: { peers: [] } }] }),
  properties: [always("stays zero", (processes) => processes.every(({ state }) => state.count === 0))],
}];`;

test("a plain object with four members is a suite whose failure replays", async () => {
  const project = new Reports();
  onTestFinished(() => project.remove());
  writeFileSync(project.at("suites.mjs"), MODULE);
  const violated = { status: 1, stdout: expect.stringContaining("stays zero") };
  const args = ["run", "suites.mjs", "--seed", "1", "--runs", "3", "--workers", "1"];
  expect(await inProcess(args, project.path)).toMatchObject(violated);
  const failure = readdirSync(project.at("reports/failures")).find((name) => name.endsWith(".json"));
  expect(await inProcess(["replay", `reports/failures/${failure}`], project.path)).toMatchObject(violated);
});
