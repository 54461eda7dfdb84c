import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { END_TO_END_PROJECTS } from "./projects.ts";
import { Repository } from "./repository.ts";

const STEPS = fileURLToPath(new URL("../.ci/steps", import.meta.url));

/** Runs `body` as the top step of a script like `.ci/run`. */
function runSteps(body: string) {
  const project = new Repository();
  onTestFinished(() => project.remove());
  const script = `
    set -euo pipefail
    mkdir -p reports scratch
    scratch=$PWD/scratch
    source "$1"
    good() { echo "good has run"; }
    bad() { false; echo "bad has gone on"; }
    good_lane() { take_steps good; }
    bad_lane() { take_steps bad good; }
    all() { ${body}; }
    step all
    summarize`;
  return spawnSync("bash", ["-c", script, "-", STEPS], { cwd: project.top, encoding: "utf8" });
}

test("CI selects every project of end-to-end tests", () => {
  const script = readFileSync(new URL("../.ci/run", import.meta.url), "utf8");
  const selected = [...script.matchAll(/--project[ =]\{?([\w,-]+)/g)].flatMap(([, names]) => names!.split(","));
  expect(selected).toEqual(expect.arrayContaining(END_TO_END_PROJECTS.map(({ name }) => name)));
});

test.each([
  ["side_by_side good_lane good_lane", 0, "all steps passed"],
  ["step bad; step good", 1, "failed steps: bad\n"],
  ["side_by_side bad_lane true", 1, "failed steps: bad\n"],
  ["side_by_side true bad_lane", 1, "failed steps: bad\n"],
  ["has_failed good || side_by_side bad_lane bad_lane", 1, "failed steps: bad\n"],
  ["side_by_side bad good_lane", 1, "failed steps: all\n"],
])("%s runs the good step once, and exits with %i", (body, expected, summary) => {
  const { status, stdout, stderr } = runSteps(body);
  expect(status, stdout + stderr).toBe(expected);
  expect(stdout).toContain(summary);
  expect(stdout.match(/good has run/g)).toHaveLength(1);
  expect(stdout).not.toContain("bad has gone on");
});
