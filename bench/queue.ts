import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import type { CampaignResult } from "../src/engine/harness/results/result.ts";
import { HAS_REDIS, TestRedis } from "../src/runner/queue/testing.ts";
import type { Figure } from "./figures.ts";
import { SEATRIAL, scratchFolder } from "./files.ts";

const SECONDS = 60;

/**
 * Measures the runs of Raft through a queue with one worker and with two. Each is held to one core, as its machine:
 * otherwise V8 would compile and collect on the other one. The command and Redis get no core of their own.
 */
export async function queueFigures(): Promise<readonly Figure[]> {
  if (!HAS_REDIS || spawnSync("taskset", ["-c", "1", "true"]).status !== 0) {
    process.stderr.write("queue: skipped, because it needs redis-server, taskset and two cores\n");
    return [];
  }
  const redis = await TestRedis.start();
  try {
    // In this order, a machine that slowly changes its speed favours neither.
    const rates: number[] = [];
    for (const cores of [[0], [0, 1], [0, 1], [1]]) rates.push(await runsPerSecond(redis.url, cores));
    const one = (rates[0]! + rates[3]!) / 2;
    const two = (rates[1]! + rates[2]!) / 2;
    return [
      { name: "queue one worker", value: one, unit: "runs/s", note: `two campaigns of ${SECONDS} s` },
      { name: "queue two workers", value: two, unit: "runs/s", note: `${(two / one).toFixed(2)} times as many` },
    ];
  } finally {
    await redis.remove();
  }
}

async function runsPerSecond(url: string, cores: readonly number[]): Promise<number> {
  using reports = scratchFolder();
  const worker = [process.execPath, SEATRIAL, "worker", url, "--workers", "1"];
  const workers = cores.map((core) => spawn("taskset", ["-c", String(core), ...worker], { stdio: "ignore" }));
  try {
    const campaign = ["raft", "--seed", "1", "--time", `${SECONDS}s`, "--no-corpus", "--workers", "1"];
    const command = spawn(process.execPath, [SEATRIAL, "run", ...campaign, "--queue", url, "--reports", reports.path], {
      stdio: "ignore",
    });
    const [status] = await once(command, "exit");
    if (status !== 0) throw new Error(`the campaign ended with status ${status}`);
    const { suites } = JSON.parse(readFileSync(join(reports.path, "last-run.json"), "utf8")) as CampaignResult;
    return suites[0]!.runs / suites[0]!.wallSeconds;
  } finally {
    for (const child of workers) child.kill("SIGKILL");
  }
}
