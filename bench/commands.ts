/** The CPU time of commands in an installed package, side by side with the last release. */

import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { PROJECT_ROOT } from "../src/runner/files/project.ts";
import { writeTeams } from "./check.ts";
import { type Figure, median } from "./figures.ts";
import { scratchFolder } from "./files.ts";
import { RELEASE, withRelease } from "./release.ts";

const ROUNDS = 3;

const MACHINE = "examples/two-phase-commit/simulation.ts";
const RECONCILER = "examples/gang-scheduler/simulation.ts";
const PROGRAM = "examples/replicated-table/simulation.ts";
const SEEDED = "--seed 1250301 --no-shrink";

/** Both packages get the examples of the release. `report` reads the result of the command before it. */
const COMMANDS = [
  "--version",
  "list",
  "schema scenario",
  `run ${MACHINE} --runs 1 ${SEEDED}`,
  `run ${RECONCILER} --runs 1 ${SEEDED}`,
  `run ${PROGRAM} --runs 1 ${SEEDED}`,
  `run raft --runs 1 --no-corpus ${SEEDED}`,
  `run ${MACHINE} --runs 300 ${SEEDED}`,
  `run ${PROGRAM} --runs 30 ${SEEDED}`,
  `run scheduler --runs 2 --no-corpus ${SEEDED}`,
  `run raft --runs 100 --coverage --no-corpus ${SEEDED}`,
  "report --verbose",
  "replay examples/raft/figure-8.yaml --suites examples/raft/simulation.ts",
  "replay node_modules/seatrial/scenarios/scheduler/last-pod-of-its-kind-goes.yaml --html run.html",
  `verify ${MACHINE} --bounds requests=1`,
  `mutate ${MACHINE} --sample 3 --runs 20 --seed 1250301`,
  "bugs B01 --seed 1250301 --no-shrink",
  "check-history short.jsonl --model register",
  "check-history long.jsonl --model register",
  "check small/all.json --nodes small/nodes.json --incidents none",
  "check large/all.json --nodes large/nodes.json --incidents none",
  "schedule --nodes small/nodes.json --pods small/all.json",
  "schedule --nodes large/nodes.json --pods large/all.json",
  "play --html play.html",
];

export async function commandTimes(): Promise<readonly Figure[]> {
  // Not below a checkout, whose tsconfig.json would lead the imports of the examples to its sources.
  using scratch = scratchFolder();
  const before = await withRelease((release) => install(release, join(scratch.path, "before")));
  const now = install(PROJECT_ROOT, join(scratch.path, "now"));
  for (const project of [before, now]) writeInputs(project, join(before, "node_modules/seatrial/examples"));
  return COMMANDS.map((command) => compare(command, now, before));
}

/** Packs a checkout, and installs it in a new project. Returns the project's folder. */
function install(checkout: string, project: string): string {
  mkdirSync(project);
  execFileSync("npm", ["pack", "--silent", "--pack-destination", project], { cwd: checkout });
  const [tarball] = readdirSync(project);
  writeFileSync(join(project, "package.json"), "{}");
  execFileSync("npm", ["install", "--silent", "--no-audit", "--no-fund", `./${tarball}`], { cwd: project });
  return project;
}

function writeInputs(project: string, examples: string): void {
  cpSync(examples, join(project, "examples"), { recursive: true });
  writeTeams(join(project, "small"), 6, 5);
  writeTeams(join(project, "large"), 60, 100);
  writeFileSync(join(project, "short.jsonl"), historyOf(10));
  writeFileSync(join(project, "long.jsonl"), historyOf(100_000));
}

/** Returns the calls of five clients. Each write is followed by a read of its value, and overlaps with that read. */
function historyOf(length: number): string {
  const calls = Array.from({ length }, (_, i) => {
    const call = { client: i % 5, op: i % 2 === 0 ? "write" : "read", value: i >> 1, start: 2 * i, end: 2 * i + 3 };
    return `${JSON.stringify(call)}\n`;
  });
  return calls.join("");
}

/** Runs a command in both projects in turns, after one round that fills the caches, and compares the medians. */
function compare(name: string, now: string, before: string): Figure {
  const rounds = Array.from({ length: ROUNDS + 1 }, () => [cpuSeconds(now, name), cpuSeconds(before, name)]).slice(1);
  const [value, old] = [0, 1].map((column) => median(rounds.map((round) => round[column]!)));
  const note = `${(value / old).toFixed(2)} times the ${old.toFixed(2)} s of ${RELEASE}`;
  return { name, value, unit: "CPU s", note };
}

/** The CPU time of a command with all its threads and child processes, as bash measures it. */
function cpuSeconds(cwd: string, command: string): number {
  const script = 'TIMEFORMAT="%U %S"; { time "$@" >/dev/null 2>errors.txt; } 2>&1';
  const args = ["-c", script, "-", process.execPath, "node_modules/.bin/seatrial", ...command.split(" ")];
  const { status, stdout } = spawnSync("bash", args, { cwd, encoding: "utf8", env: { ...process.env, LC_ALL: "C" } });
  // An example may have a bug, and a short campaign may be undecided.
  if (![0, 1, 3].includes(status!)) throw new Error(`${command}: ${readFileSync(join(cwd, "errors.txt"), "utf8")}`);
  return stdout.split(" ").reduce((sum, seconds) => sum + Number(seconds), 0);
}
