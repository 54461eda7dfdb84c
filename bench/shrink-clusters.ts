/** The cost and the result of shrinking ten failures of the cluster suites, in this checkout and in a release. */

import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parse } from "yaml";
import { applyEdits, type Patch } from "../src/engine/harness/edits/bugs.ts";
import type { Failure } from "../src/engine/harness/results/failure.ts";
import type { CampaignResult } from "../src/engine/harness/results/result.ts";
import { PROJECT_ROOT } from "../src/runner/files/project.ts";
import { decodeInline } from "../src/runner/replay/inline.ts";
import type { Figure } from "./figures.ts";
import { scratchFolder } from "./files.ts";
import { withRelease } from "./release.ts";

const BASELINE = "0d0f7a5e";

/**
 * Seeded bugs whose stored counterexample in the release has at least ten faults and operations, evenly spaced by id:
 * six of `control-plane`, two of `scheduler` and two of `network`.
 */
const SAMPLE: readonly string[] = "AD11 AD35 G09 K32 P07 Q24 K18 S16 K08 NW08".split(" ");

interface ShrinkCost {
  /** The CPU time of shrinking alone, and that of the whole `run` command. */
  readonly seconds: number;
  readonly commandSeconds: number;
  /** The events that shrinking has simulated. */
  readonly simulated: number;
  /** Describes the shrinking, the shrunk scenario, and the time that the printed command takes on the clock. */
  readonly note: string;
}

export function shrinkClusters(): Promise<readonly Figure[]> {
  return withRelease((release) => {
    const pairs = SAMPLE.map((id) => ({
      id,
      before: shrinkIn(release, release, id),
      now: shrinkIn(PROJECT_ROOT, release, id),
    }));
    const ratio = (key: "seconds" | "commandSeconds" | "simulated") =>
      pairs.reduce((sum, { now }) => sum + now[key], 0) / pairs.reduce((sum, { before }) => sum + before[key], 0);
    const note = `whole commands: ${ratio("commandSeconds").toFixed(2)}; simulated events: ${ratio("simulated").toFixed(2)}`;
    return [
      ...pairs.flatMap(({ id, before, now }) => [figureOf(`${id} ${BASELINE}`, before), figureOf(id, now)]),
      { name: "shrink-clusters", value: ratio("seconds"), unit: `of ${BASELINE}`, note },
    ];
  }, BASELINE);
}

function figureOf(name: string, { seconds, note }: ShrinkCost): Figure {
  return { name: `shrink ${name}`, value: seconds, unit: "CPU s", note };
}

/**
 * Makes a seeded bug in a copy of a checkout, as a developer would by mistake, and runs the release's counterexample
 * there. So the known findings take part, as in any campaign.
 */
function shrinkIn(checkout: string, release: string, id: string): ShrinkCost {
  using copy = scratchFolder();
  const read = (...path: string[]) => readFileSync(resolve(copy.path, ...path), "utf8");
  // Earlier releases have compat.json at the top level.
  for (const name of ["package.json", "tsconfig.json", "compat.json", "models", "properties", "scenarios", "src"])
    if (existsSync(join(checkout, name))) cpSync(join(checkout, name), join(copy.path, name), { recursive: true });
  symlinkSync(join(checkout, "node_modules"), join(copy.path, "node_modules"));
  const { edits } = parse(read(`scenarios/bugs/${id}.yaml`)) as Patch;
  for (const file of new Set(edits.map((edit) => edit.file)))
    writeFileSync(join(copy.path, file), applyEdits({ name: id, edits }, file, read(file)));
  const { scenarios } = JSON.parse(read(release, "scenarios/bugs/counterexamples.json"));
  writeFileSync(join(copy.path, "found.json"), JSON.stringify(decodeInline(scenarios[id])));
  const commandSeconds = failingSeconds(copy.path, "run --scenario found.json --workers 1 --json result.json");
  const row = (JSON.parse(read("result.json")) as CampaignResult).suites[0]!.violations[0]!;
  const { shrinking } = JSON.parse(read(row.scenarioFile!)) as Failure;
  const command = row.replay!;
  const started = performance.now();
  const shrinksAgain = command.endsWith("--shrink");
  if (!shrinksAgain) failingSeconds(copy.path, command.replace("npx seatrial ", ""));
  const replay = shrinksAgain ? "shrinks again" : `${((performance.now() - started) / 1000).toFixed(1)} s`;
  const simulated = shrinking!.events;
  const left = `${row.actionsAfter} faults and operations and ${row.eventsAfter} events left`;
  const note = `${row.shrinkExecutions} executions, ${simulated} events; ${left}; replay: ${command.length} characters, ${replay}`;
  return { seconds: row.shrinkSeconds, commandSeconds, simulated, note };
}

const REPORT_CPU_TIME = `data:text/javascript,import { writeSync } from "node:fs"; import { isMainThread } from "node:worker_threads";
  if (isMainThread) process.on("exit", () => writeSync(3, String(performance.now() / 1000)));`;

/** Returns the CPU time of a command, which must report a violation. */
function failingSeconds(cwd: string, command: string): number {
  const imports = ["--import", new URL("./cpu-clock.mjs", import.meta.url).href, "--import", REPORT_CPU_TIME];
  const { status, output } = spawnSync(process.execPath, [...imports, "src/cli/seatrial.mjs", ...command.split(" ")], {
    cwd,
    stdio: ["ignore", process.stderr, "inherit", "pipe"],
    encoding: "utf8",
  });
  if (status !== 1) throw new Error(`${command.slice(0, 80)}: expected the exit status 1, not ${status}`);
  return Number(output[3]);
}
