/** The results of benchmarks, and the measurements and means from which they are computed. */
import process from "node:process";
import { sumBy } from "../src/engine/simulator/collections.ts";

export interface Figure {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
  readonly note: string;
}

/** Returns the figure that stands for those of a benchmark which cannot run on this machine. */
export function skipped(name: string, why: string, unit = "figures"): Figure {
  return { name, value: 0, unit, note: `skipped: ${why}` };
}

/** Returns the mean CPU time of some calls. */
export function cpuMsOf(times: number, call: () => void): number {
  const before = process.cpuUsage();
  for (let i = 0; i < times; i++) call();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000 / times;
}

export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1]!;
}

export function geometricMean(values: readonly number[]): number {
  return Math.exp(sumBy(values, Math.log) / values.length);
}
