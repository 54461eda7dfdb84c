/** The CPU time that this checkout and the last release need to find the same seeded bugs, both without hints. */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { BugsResult } from "../src/engine/harness/results/result.ts";
import { PROJECT_ROOT } from "../src/runner/files/project.ts";
import { type Figure, geometricMean } from "./figures.ts";
import { RELEASE, withRelease } from "./release.ts";

/** Of the 87 bugs up to N45 for which 366bd7d needed over 5 s with seed 5: every third by id, and the last. */
const SAMPLE: readonly string[] = [
  "B15 B45 B51 B62 B80 B83 B94 E13 K03 K07 K13 K16 K20 K23 K29-admission",
  "K32 K38 K41 K44 K48 K51 K54 K57 K61-available K64 K68 K76 N05 N40 N45",
].flatMap((ids) => ids.split(" "));

/** A quicker estimate takes fewer seeds or a lower limit, such as `SEATRIAL_BENCH_SEEDS=7 SEATRIAL_BENCH_SECONDS=20`. */
const SEEDS = (process.env["SEATRIAL_BENCH_SEEDS"] ?? "101,102,103").split(",");
const SECONDS_MAX = Number(process.env["SEATRIAL_BENCH_SECONDS"] ?? 60);

/** Shorter searches count as this long, so that a bug which the first run finds does not decide a geometric mean. */
const SECONDS_MIN = 0.1;

export function bugFinding(): Promise<readonly Figure[]> {
  return withRelease((scratch) => {
    const before: number[] = [];
    const now: number[] = [];
    for (const seed of SEEDS) {
      before.push(...searchSeconds(scratch, scratch, seed));
      now.push(...searchSeconds(PROJECT_ROOT, scratch, seed));
    }
    const note = `${SAMPLE.length} bugs, seeds ${SEEDS.join(" ")}, a miss counts as ${SECONDS_MAX} s`;
    const speedup = geometricMean(before) / geometricMean(now);
    return [
      figureOf(`bug-finding ${RELEASE}`, before),
      figureOf("bug-finding", now),
      { name: "bug-finding speedup", value: speedup, unit: "times", note },
    ];
  });
}

/** The CPU seconds of the search for each bug of the sample. */
function searchSeconds(checkout: string, scratch: string, seed: string): readonly number[] {
  const json = join(scratch, "bugs.json");
  rmSync(json, { force: true });
  const program = ["--import", new URL("./cpu-clock.mjs", import.meta.url).href, "src/cli/seatrial.mjs"];
  const limits = ["--seconds", String(SECONDS_MAX), "--workers", "1", "--no-shrink"];
  const output = ["--json", json, "--reports", join(scratch, "reports")];
  // The exit status is 1 if a bug is missed. Its table, one line for each bug, shows the progress.
  spawnSync(process.execPath, [...program, "bugs", ...SAMPLE, "--seed", seed, "--no-hints", ...limits, ...output], {
    cwd: checkout,
    stdio: ["ignore", process.stderr, "inherit"],
  });
  const { bugs } = JSON.parse(readFileSync(json, "utf8")) as BugsResult;
  return bugs.map(({ found, seconds }) =>
    found ? Math.min(SECONDS_MAX, Math.max(SECONDS_MIN, seconds)) : SECONDS_MAX,
  );
}

function figureOf(name: string, seconds: readonly number[]): Figure {
  const found = seconds.filter((one) => one < SECONDS_MAX).length;
  const note = `geometric mean; ${found} of ${seconds.length} found`;
  return { name, value: geometricMean(seconds), unit: "CPU s", note };
}
