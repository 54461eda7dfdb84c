import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Command } from "commander";
import { BENCHMARKS } from "./benchmarks.ts";
import type { Figure } from "./figures.ts";
import { floorRate } from "./floor.ts";

/** This variable tells a child process which benchmark to measure. */
const CHILD = "SEATRIAL_BENCHMARK";

const ON_REQUEST = Object.keys(BENCHMARKS).filter((name) => BENCHMARKS[name]!.isOnRequest);

/** `ratio` compares a figure to the floor of the same process. It is null if the figure is not a rate. */
type RatedFigure = Figure & { readonly ratio: number | null };

async function main(): Promise<void> {
  const child = process.env[CHILD];
  if (child !== undefined) {
    process.stdout.write(JSON.stringify(await measure(child)));
    return;
  }
  const names = Object.keys(BENCHMARKS);
  const command = new Command("bench")
    .description(
      "Measures seatrial. Each benchmark runs in its own process, which also measures the floor: an event loop that only\n" +
        "pops and pushes a heap of 200 pending events and draws one random number. Rates are shown with their ratio to it.",
    )
    .argument("[name...]", `which: ${names.join(", ")}; by default all but ${ON_REQUEST.join(", ")}`)
    .option("--json <file>", "write the figures there too")
    .parse();
  const wanted = new Set(command.args);
  for (const name of wanted)
    if (!(name in BENCHMARKS)) command.error(`no benchmark ${name}; there are ${names.join(", ")}`, { exitCode: 2 });
  const figures: RatedFigure[] = [];
  for (const name of names) {
    if (wanted.size > 0 ? !wanted.has(name) : ON_REQUEST.includes(name)) continue;
    for (const figure of inProcessOfItsOwn(name)) {
      figures.push(figure);
      print(figure);
    }
  }
  const { json } = command.opts<{ json?: string }>();
  if (json !== undefined) writeFileSync(json, `${JSON.stringify({ node: process.version, figures }, null, 2)}\n`);
}

/** Measures the floor and then one benchmark, in this process. */
async function measure(name: string): Promise<readonly RatedFigure[]> {
  floorRate(1_000_000);
  const floor = floorRate(5_000_000);
  const figures = await BENCHMARKS[name]!.measure();
  return [
    { name: "floor", value: floor, unit: "events/s", ratio: 1, note: `in the process of ${name}` },
    ...figures.map((figure) => ({ ...figure, ratio: isRate(figure.unit) ? figure.value / floor : null })),
  ];
}

/** Only rates, such as events a second, can be compared with the floor. */
function isRate(unit: string): boolean {
  return unit.endsWith("/s") && !/^(virtual|runs)/.test(unit);
}

function inProcessOfItsOwn(name: string): readonly RatedFigure[] {
  const self = fileURLToPath(new URL("./bench.mjs", import.meta.url));
  const { status, stdout } = spawnSync(process.execPath, [...(BENCHMARKS[name]!.flags ?? []), self], {
    env: { ...process.env, [CHILD]: name },
    stdio: ["ignore", "pipe", "inherit"],
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`benchmark ${name} ended with status ${status}`);
  return JSON.parse(stdout) as readonly RatedFigure[];
}

function print({ name, value, unit, ratio, note }: RatedFigure): void {
  const shown = value.toLocaleString("en", { maximumFractionDigits: value < 100 ? 2 : 0 });
  const ratioShown = ratio === null ? "" : `${ratio.toFixed(3)} of the floor`;
  console.log(`${name.padEnd(26)} ${shown.padStart(12)} ${unit.padEnd(12)} ${ratioShown.padEnd(20)} ${note}`.trimEnd());
}

await main();
