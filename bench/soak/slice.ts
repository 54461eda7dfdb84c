/** Runs one campaign of a soak test. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { text } from "node:stream/consumers";
import type { CampaignResult } from "../../src/engine/harness/results/result.ts";
import { sumBy } from "../../src/engine/simulator/collections.ts";
import type { Slice, SoakFailure } from "./ledger.ts";

export interface SlicePlan extends Pick<Slice, "commit" | "search" | "seed"> {
  readonly checkout: string;
  /** The folder for the campaign's result and failure files. It stays only if something has failed. */
  readonly reports: string;
  readonly seconds: number;
}

/**
 * Returns null if the campaign was stopped before it had written a result.
 *
 * @throws Error if the campaign refuses its options, which every later slice would do too
 */
export async function runSlice(plan: SlicePlan, signal: AbortSignal): Promise<Slice | null> {
  const { commit, search, seed, checkout, reports, seconds } = plan;
  const command = ["--import", "./bench/cpu-clock.mjs", "src/cli/seatrial.mjs", "run", ...search.split(" ")];
  const options = ["--seed", `${seed}`, "--time", `${seconds}s`, "--workers", "1", "--no-shrink", "--reports", reports];
  // In a process group of its own, the campaign gets Ctrl-C only once, and then still writes its result.
  const child = spawn(process.execPath, [...command, ...options], {
    cwd: checkout,
    detached: true,
    stdio: ["ignore", "ignore", "pipe"],
  });
  const stop = () => child.kill("SIGINT");
  signal.addEventListener("abort", stop);
  const [output, [status]] = await Promise.all([text(child.stderr), once(child, "close")]);
  signal.removeEventListener("abort", stop);
  const file = join(reports, "last-run.json");
  if (status === 2) throw new Error(`run ${search} --seed ${seed} was refused:\n${output}`);
  if (status === null || !existsSync(file)) {
    if (signal.aborted) return null;
    const crash = { property: "error", explanation: `the campaign crashed: ${output.slice(-1000)}`, replay: null };
    return { commit, search, seed, cpuSeconds: seconds, runs: 0, failures: [crash] };
  }
  const result = JSON.parse(readFileSync(file, "utf8")) as CampaignResult;
  const failures = failuresIn(result);
  if (failures.length === 0) rmSync(reports, { recursive: true });
  const rows = result.suites.flatMap(({ searches = [] }) => searches);
  const runs = sumBy(rows, ({ attempts, screened = 0 }) => Math.max(attempts, screened));
  return { commit, search, seed, cpuSeconds: result.wallSeconds, runs, failures };
}

function failuresIn({ violations, suites, faults, reasons, interrupted }: CampaignResult): readonly SoakFailure[] {
  const undecided = suites.flatMap(({ unknown }) => unknown);
  const ofRuns = [
    ...violations.map(({ property, code, explanation, replay }) => ({ property, code, explanation, replay })),
    ...undecided.map(({ reason, replay = null }) => ({ property: "undecided", explanation: reason, replay })),
    ...faults.map(({ message, replay = null }) => ({ property: "error", explanation: message, replay })),
  ];
  if (ofRuns.length > 0 || interrupted) return ofRuns;
  // A slice may be too short for a rare situation.
  const others = reasons.filter((reason) => !/none of .* reached /.test(reason));
  return others.map((reason) => ({ property: "undecided", explanation: reason, replay: null }));
}
