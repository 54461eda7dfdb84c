import { existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import process from "node:process";
import { afterEach, beforeEach, expect, test } from "vitest";
import { inProcess, Reports } from "../../test/cli.ts";
import { createProgram } from "./program.ts";
import { setResultsAside } from "./stale-results.ts";

let folder: Reports;

beforeEach(() => {
  folder = new Reports();
});

afterEach(() => folder.remove());

/** Runs a command line in a folder that has these files. */
function runWith(line: string, ...files: readonly string[]) {
  for (const file of files) writeFileSync(folder.at(file), "green");
  return inProcess(line.split(" "), folder.path);
}

/** Every option that writes a result. The playground's page has no verdict. */
const OPTIONS = createProgram()
  .commands.filter((command) => command.name() !== "play")
  .flatMap((command) =>
    command.options
      .filter(({ flags }) => /^--(json|junit|markdown|sarif|html) <file>/.test(flags))
      .map(({ long }) => `${command.name()} --typo ${long} out`),
  );

test.each([
  ...OPTIONS,
  "run --runs many --junit=out",
  "run --seed --json out",
  "run --shard 1/2 --min-coverage 1 --json out",
  "report missing.json --out out",
])("%s leaves no earlier result", async (line) => {
  const { status, stderr } = await runWith(line, "out");
  expect([status, readdirSync(folder.path)]).toEqual([2, ["out.stale"]]);
  expect(stderr).toContain("out was not written. The earlier file is now out.stale");
});

test("a JSON file is a result if the command has another input", async () => {
  await runWith("check-history history.json --typo --json out.json", "out.json");
  expect(readdirSync(folder.path)).toEqual(["out.json.stale"]);
});

// On Windows, a link to a file needs a privilege.
test.skipIf(process.platform === "win32")("neither the last run nor a file behind a link stays", async () => {
  symlinkSync("target", folder.at("link"));
  await runWith("run --typo --reports . --json link", "last-run.json", "campaign.html", "target");
  expect(readdirSync(folder.path).sort()).toEqual([
    "campaign.html.stale",
    "last-run.json.stale",
    "link",
    "target.stale",
  ]);
});

test.each([
  ["run --typo --baseline ./out --json out", "out"],
  ["run --typo --reports . --baseline last-run.json", "last-run.json"],
  ["report --typo out --out out", "out"],
  ["run --typo --json simulation.ts", "simulation.ts"],
  ["replay --typo --json failure.json", "failure.json"],
  ["replay --typo --html failure.json", "failure.json"],
  ["replay --typo --html a.json b.json c.json", "a.json"],
  ["check --json deployment.json", "deployment.json"],
  ["check-history --json history.jsonl", "history.jsonl"],
  ["run --json out -h", "out"],
])("%s keeps %s", async (line, file) => {
  await runWith(line, file);
  expect(readdirSync(folder.path)).toEqual([file]);
});

test("a result is gone before a command can crash, and its successor leaves nothing of it", () => {
  const out = folder.at("out");
  writeFileSync(out, "green");
  const settle = setResultsAside(createProgram(), ["bugs", "--json", out]);
  expect(existsSync(out)).toBe(false);
  writeFileSync(out, "red");
  settle(false);
  expect([readdirSync(folder.path), readFileSync(out, "utf8")]).toEqual([["out"], "red"]);
});
