/** The CPU time that a default campaign needs to find bugs of users' protocols, in this checkout and in a release. */

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { PROJECT_ROOT } from "../../src/runner/files/project.ts";
import { type Figure, geometricMean } from "../figures.ts";
import { scratchFolder } from "../files.ts";
import { RELEASE, withRelease } from "../release.ts";
import { BUGS, MAIN, writeProject } from "./catalogue.ts";

const { env } = process;
export const SEEDS = (env["SEATRIAL_BENCH_SEEDS"] ?? "101,102,103").split(",");
const SECONDS_MAX = Number(env["SEATRIAL_BENCH_SECONDS"] ?? 30);
/** The size of the campaigns, such as the 100 runs of a job for a pull request. By default, they have the default size. */
const SIZE = env["SEATRIAL_BENCH_RUNS"] === undefined ? [] : ["--runs", env["SEATRIAL_BENCH_RUNS"]];
/** Selects bugs by a regular expression. */
export const SELECTION = new RegExp(env["SEATRIAL_BENCH_BUGS"] ?? "");
/** An installed checkout that takes the place of the release. */
const BASE = env["SEATRIAL_BENCH_BASE"];
/** A JSON file that keeps the trials of the base, so that they are made only once. */
const BASE_TRIALS = env["SEATRIAL_BENCH_BASE_TRIALS"];

/** A bug is slow if the base needs more CPU seconds than this. For the others, the start takes most of the time. */
const SLOW_SECONDS = 5;

interface Trial {
  /** The CPU time of the whole command. A miss counts as the limit. */
  readonly seconds: number;
  /** The violated property and the number of runs that the campaign has made, or null after a miss. */
  readonly found: { readonly property: string; readonly runs: number } | null;
}

interface Pair {
  readonly name: string;
  readonly before: Trial;
  readonly now: Trial;
}

export async function protocolBugs(): Promise<readonly Figure[]> {
  const pairs = BASE === undefined ? await withRelease(compareWith) : compareWith(resolve(BASE));
  const slow = pairs.filter(({ before }) => before.seconds > SLOW_SECONDS);
  const lost = pairs.filter(({ before, now }) => before.found && !now.found).map(({ name }) => name);
  const figureOf = (name: string, side: "before" | "now") => ({
    name,
    value: geometricMean(pairs.map((pair) => pair[side].seconds)),
    unit: "CPU s",
    note: `geometric mean; ${pairs.filter((pair) => pair[side].found).length} of ${pairs.length} found`,
  });
  const speedup = {
    name: "protocols speedup",
    value: geometricMean(slow.map(({ before, now }) => before.seconds / now.seconds)),
    unit: "times",
    note: `the ${slow.length} trials that took over ${SLOW_SECONDS} s; a miss counts as ${SECONDS_MAX} s`,
  };
  return [
    figureOf(`protocols ${BASE ?? RELEASE}`, "before"),
    figureOf("protocols", "now"),
    ...(slow.length > 0 ? [speedup] : []),
    { name: "protocols lost", value: lost.length, unit: "trials", note: lost.join("; ") },
  ];
}

function compareWith(base: string): readonly Pair[] {
  const bugs = BUGS.filter((id) => SELECTION.test(id));
  if (bugs.length === 0) throw new Error(`SEATRIAL_BENCH_BUGS matches none of ${BUGS.join(", ")}`);
  const saved: Record<string, Trial> =
    BASE_TRIALS && existsSync(BASE_TRIALS) ? JSON.parse(readFileSync(BASE_TRIALS, "utf8")) : {};
  // The first command of a checkout also fills its caches.
  for (const checkout of [base, PROJECT_ROOT]) trial(checkout, "two-phase-commit/abort-not-recorded", "1");
  return bugs.flatMap((id) =>
    SEEDS.map((seed) => {
      const name = `${id} seed ${seed}`;
      const key = [name, "limit", SECONDS_MAX, ...SIZE].join(" ");
      const before = saved[key] ?? trial(base, id, seed);
      saved[key] = before;
      if (BASE_TRIALS) writeFileSync(BASE_TRIALS, `${JSON.stringify(saved, null, 2)}\n`);
      const now = trial(PROJECT_ROOT, id, seed);
      console.error(name.padEnd(55), describe(before).padEnd(20), describe(now).padEnd(20), now.found?.property ?? "");
      return { name, before, now };
    }),
  );
}

function describe({ seconds, found }: Trial): string {
  return found === null ? "missed" : `${seconds.toFixed(1)} s, ${found.runs} runs`;
}

/** The operating system enforces the limit, because `--time` would make the campaign differ from a default one. */
const LIMITED = `ulimit -t ${SECONDS_MAX}; TIMEFORMAT="%U %S"; time "$@"`;
const KILLED = 137;

/** `usedSeconds` is the CPU time of the command, even after a miss. */
export function trial(checkout: string, id: string, seed: string, size = SIZE): Trial & { usedSeconds: number } {
  using scratch = scratchFolder();
  writeProject(scratch.path, id);
  const command = [process.execPath, join(checkout, "src/cli/seatrial.mjs"), "run", MAIN, ...size];
  const flags = ["--seed", seed, "--bail", "--no-shrink", "--workers", "1", "--json", "result.json"];
  const options = { cwd: scratch.path, env: { ...env, LC_ALL: "C" }, encoding: "utf8" } as const;
  const { status, stdout, stderr } = spawnSync("bash", ["-c", LIMITED, "bash", ...command, ...flags], options);
  const [user, system] = stderr.trim().split(/\s/).slice(-2).map(Number);
  const usedSeconds = user + system;
  // Status 3 is the verdict "undecided".
  if (status === 0 || status === 3 || status === KILLED) return { seconds: SECONDS_MAX, usedSeconds, found: null };
  if (status !== 1) throw new Error(`${id} ended with status ${status}:\n${stdout}${stderr}`);
  const { violations, runs } = JSON.parse(readFileSync(join(scratch.path, "result.json"), "utf8"));
  return { seconds: usedSeconds, usedSeconds, found: { property: violations[0].property, runs } };
}
