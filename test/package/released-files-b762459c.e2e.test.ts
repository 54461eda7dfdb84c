// b762459c wrote the JSON files and `script.yaml` in `testdata/b762459c`. The other files there were its input.
// Its file of counterexamples was the same as that of 0d0f7a5e.
import { cpSync } from "node:fs";
import { beforeAll, expect, test } from "vitest";
import { InstalledProject } from "../package.ts";

let project: InstalledProject;

function seatrial(...args: string[]) {
  const { status, stdout, stderr } = project.seatrial(args);
  return { status, output: stdout + stderr };
}

const ending = (status: number, text: string) => ({ status, output: expect.stringContaining(text) });
const readJson = (file: string) => JSON.parse(project.read(`b762459c/${file}`));

beforeAll(async () => {
  project = await InstalledProject.create();
  cpSync(new URL("testdata", import.meta.url), project.path, { recursive: true });
  cpSync(project.at("b762459c/six.yaml"), project.at("scenarios/counter/six.yaml"));
});

test.each([
  ["the failure file of `verify`", "failures/script.json", "hash bc0643d127466266"],
  ["a saved script", "script.yaml", "hash bc0643d127466266"],
  ["the failure file of a simulation in YAML", "failures/table.json", "hash a67f7b81e220a5a1"],
  ["the failure file of a built-in seeded bug", "failures/B01.json", "VIOLATED raft/election-safety"],
])("%s replays", (_, file, text) => {
  expect(seatrial("replay", `b762459c/${file}`)).toEqual(ending(1, text));
});

test.each([
  ["--inline", "verified.json"],
  ["--edits", "edited.json"],
])("a replay command with %s passes its --check, and replays exactly", (option, file) => {
  const command = new RegExp(`"npx seatrial (replay [^"]*${option} [^"]*--check [^"]*)"`);
  const args = command.exec(project.read(`b762459c/${file}`))![1]!.split(" ");
  expect(seatrial(...args)).toEqual(ending(1, "This is the scenario of the report, and its run is the same."));
});

test.each(["result.json", "verified.json"])("%s opens, and keeps its verdict and its fields", (file) => {
  const { status, stdout } = project.seatrial(["report", `b762459c/${file}`, "--format", "json", "--exit-code"]);
  expect(status).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject(readJson(file));
});

test("the results of two shards merge, with the hash of the whole campaign", () => {
  const parts = ["b762459c/part-1.json", "b762459c/part-2.json"];
  expect(seatrial("report", ...parts, "--exit-code")).toEqual(ending(0, "50c662858518b11d"));
});

test("a user's known finding explains its violation", () => {
  const { output } = seatrial("replay", "b762459c/failures/script.json", "--findings", "b762459c/finding.yaml");
  expect(output).toContain("The counter has no limit");
});

test("`check` accepts the failure that its baseline has", () => {
  const args = ["check", "k8s", "--incidents", "node-lost,rollout", "--workers", "1"];
  expect(seatrial(...args, "--baseline", "b762459c/baseline.json").status).toBe(0);
});

test("a recording of `serve` replays", () => {
  expect(seatrial("replay", "b762459c/served.json")).toEqual(ending(0, "HOLDS"));
});
