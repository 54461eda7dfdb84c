import { readFileSync, writeFileSync } from "node:fs";
import { type ConformanceTest, isOfWholeGroup } from "./selection.ts";

export interface Result extends ConformanceTest {
  readonly outcome: "passed" | "failed" | "left out";
  readonly seconds: number;
  /** Why it has not passed. */
  readonly reason: string;
}

const FILE = new URL("results.jsonl", import.meta.url);

export function readResults(): Result[] {
  const lines = readFileSync(FILE, "utf8").split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line) as Result);
}

export function writeResults(results: readonly Result[]): void {
  const lines = results.map((result) => `${JSON.stringify(result)}\n`);
  writeFileSync(FILE, lines.sort().join(""));
}

export function summary(results: readonly Result[]): string {
  const line = (title: string, wholeGroup: boolean) => {
    const run = results.filter((result) => isOfWholeGroup(result) === wholeGroup && result.outcome !== "left out");
    return `${title}: ${run.filter(({ outcome }) => outcome === "passed").length} of ${run.length} passed`;
  };
  return `${line("apimachinery, apps, scheduling and auth", true)}\n${line("other groups", false)}`;
}
