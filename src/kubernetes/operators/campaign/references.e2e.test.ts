import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import { Reports, seatrial } from "../../../../test/cli.ts";
import type { CampaignResult } from "../../../engine/harness/results/result.ts";

const SIMULATION = fileURLToPath(new URL("./testdata/logged-cache.ts", import.meta.url));

test("two workers share their reference runs, and get the result of one", { timeout: 600_000 }, async () => {
  const reports = new Reports();
  onTestFinished(() => {
    reports.remove();
    vi.unstubAllEnvs();
  });
  vi.stubEnv("CACHE_LOG", reports.at("log"));
  const resultWith = async (workers: string) => {
    const options = `--seed 1 --runs 8 --no-shrink --no-corpus --workers ${workers}`.split(" ");
    const { status, stdout, stderr } = await seatrial([
      "run",
      SIMULATION,
      ...options,
      "--reports",
      reports.at(workers),
    ]);
    expect(status, stdout + stderr).toBe(1);
    const { hash, faultPoints, remarks, violations } = reports.json<CampaignResult>(workers, "last-run.json")
      .suites[0]!;
    return { hash, faultPoints, remarks, violations: violations.map(({ run, explanation }) => [run, explanation]) };
  };
  expect(await resultWith("2")).toEqual(await resultWith("1"));
  const lines = readFileSync(reports.at("log"), "utf8").split("\n");
  const asked = lines.filter((line) => line.startsWith("asks"));
  expect(lines.filter((line) => line.startsWith("computes"))).toHaveLength(new Set(asked).size);
  expect(asked.length).toBeGreaterThan(new Set(asked).size);
});
