/** Runs new seeds of the built-in suites on a pinned commit, and keeps their failures. */
import { execFileSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import process from "node:process";
import { Command } from "commander";
import { durationOption, limitOption } from "../../src/cli/options.ts";
import { formatCount } from "../../src/engine/narration/numbers.ts";
import { printable } from "../../src/engine/narration/text.ts";
import { formatTable } from "../../src/engine/reporters/format.ts";
import { PROJECT_ROOT } from "../../src/runner/files/project.ts";
import { installCommit } from "../release.ts";
import { appendSlice, causesIn, readSlices, type Slice } from "./ledger.ts";
import { MODEL_SEARCHES, nextSearch, REAL_SEARCHES, totalsOf } from "./schedule.ts";
import { runSlice } from "./slice.ts";

interface Options {
  readonly time: number;
  readonly slice: number;
  readonly commit?: string;
  readonly real?: boolean;
}

async function soak(folder: string, options: Options): Promise<void> {
  const ledger = join(folder, "slices.jsonl");
  mkdirSync(folder, { recursive: true });
  const pin = join(folder, "commit");
  const revision = options.commit ?? (existsSync(pin) ? readFileSync(pin, "utf8") : "HEAD");
  const commit = execFileSync("git", ["rev-parse", "--short=9", revision], { cwd: PROJECT_ROOT }).toString().trim();
  writeFileSync(pin, commit);
  const searches = options.real ? [...MODEL_SEARCHES, ...REAL_SEARCHES] : MODEL_SEARCHES;
  const stopped = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => stopped.abort());
  for (let spent = 0; spent < options.time;) {
    const checkout = checkoutOf(commit, folder);
    if (stopped.signal.aborted) break;
    // Other soak tests may add to the same ledger meanwhile.
    const search = nextSearch(searches, readSlices(ledger));
    const seed = randomInt(2 ** 32);
    const plan = { commit, search, seed, checkout, reports: join(folder, `seed-${seed}`), seconds: options.slice };
    const slice = await runSlice(plan, stopped.signal);
    if (slice === null) break;
    appendSlice(ledger, slice);
    console.log(`${search} --seed ${seed}: ${formatCount(slice.runs)} runs, ${slice.failures.length} failures`);
    spent += slice.cpuSeconds;
  }
  const slices = readSlices(ledger);
  console.log(summaryOf(slices));
  if (slices.some((slice) => slice.commit === commit && slice.failures.length > 0)) process.exitCode = 1;
}

function checkoutOf(commit: string, folder: string): string {
  const checkout = join(folder, `checkout-${commit}`);
  if (existsSync(checkout)) return checkout;
  const unfinished = mkdtempSync(`${checkout}-`);
  installCommit(commit, unfinished);
  try {
    renameSync(unfinished, checkout);
  } catch (error) {
    // Another soak test may have installed the same commit meanwhile.
    if (!existsSync(checkout)) throw error;
    rmSync(unfinished, { recursive: true });
  }
  return checkout;
}

function summaryOf(slices: readonly Slice[]): string {
  const minutes = (seconds: number) => (seconds / 60).toFixed(1);
  const rows = [...new Set(slices.map(({ search }) => search))].sort().map((search) => {
    const { cpuSeconds, runs, causes } = totalsOf(search, slices);
    return [search, minutes(cpuSeconds), formatCount(runs), `${causes}`];
  });
  const causes = causesIn(slices).map(({ property, explanation, replay, slice, slices: all, afterSeconds }) =>
    [
      `${property}, first after ${minutes(afterSeconds)} CPU minutes, in ${all.size} of the slices, last on ${[...all].at(-1)!.commit}`,
      `  ${printable(explanation)}`,
      `  Files: seed-${slice.seed}`,
      ...(replay === null ? [] : [`  Replay in checkout-${slice.commit}: ${replay}`]),
    ].join("\n"),
  );
  return ["", formatTable([["search", "CPU minutes", "runs", "new causes"], ...rows]), ...causes].join("\n\n");
}

await new Command("soak")
  .description("Runs new seeds of the built-in suites. Ctrl-C stops it, and the same command continues it.")
  .argument("[folder]", "keeps the ledger, the checkout and the failures", "reports/soak")
  .option("--time <duration>", "the CPU time to add; 0s only prints the summary", limitOption, 3600)
  .option("--slice <duration>", "the CPU time of one campaign", durationOption, 120)
  .option("--commit <revision>", "pin this commit (default: the one that is pinned, or else HEAD)")
  .option("--real", "also soak the real components, and their comparison with the models; needs Go")
  .action((folder: string, options: Options) => soak(resolve(folder), options))
  .parseAsync();
