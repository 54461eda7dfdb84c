/** The effect of a change on runs: which changed functions they reach, and whether their steps differ from the base's. */
import { addCounts } from "../../simulator/collections.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { NumberedRun } from "./campaign.ts";

/** The part of a campaign's plan that describes the change. It depends only on the seed and the two revisions. */
export interface ChangePlan {
  /** Identifies the sources below. */
  readonly id: string;
  /** The present sources of the changed files by their URLs, with a call of the recorder in each changed function. */
  readonly instrumented: Readonly<Record<string, string>>;
  /** The sources that the changed and removed files have at the base. */
  readonly base: Readonly<Record<string, string>>;
  /** Set if a value has changed, so that even a step which calls no changed function may differ. */
  readonly comparesAll: boolean;
  /** The names of the folders that hold changed code. They only decide which components are tried first. */
  readonly folders: readonly string[];
  /** The average number of variations that a generated run gets if it differs. */
  readonly variations: number;
}

/** How close a run has come to the change. Each level includes those before it. */
export const LEVEL = { none: 0, file: 1, function: 2, state: 3, effects: 4 } as const;
export type Level = (typeof LEVEL)[keyof typeof LEVEL];

/** The key that counts differing steps which have called no changed function. Functions have their numbers as keys. */
export const ELSEWHERE = -1;

/** A call of a machine whose result differs from that of the base's machine. */
export interface DifferingStep {
  readonly event: number;
  /** The time of the step, as the times of faults and operations count. */
  readonly atMs: number;
}

/** The effect of a change on one run. The sets have the numbers of changed functions. */
export interface RunEffect {
  readonly scenario: Scenario;
  level: Level;
  /** The first step that has reached the level, if that is a difference. */
  step: DifferingStep | null;
  readonly reached: Set<number>;
  readonly compared: Set<number>;
  readonly differed: Set<number>;
  /** The functions that were called outside the machines, such as properties. */
  readonly outside: Set<number>;
  /** The reasons why some steps could not be compared. */
  readonly obstacles: Set<string>;
}

const TABLES = ["reached", "compared", "differed", "outside", "obstacles"] as const;

/** The effect of a change on many runs. Each table counts runs. Tallies can be added in any order. */
export interface ChangeTally extends Readonly<Record<(typeof TABLES)[number], Readonly<Record<string, number>>>> {
  readonly runs: number;
  readonly reachingRuns: number;
  readonly differingRuns: number;
  readonly smallest: DifferingRun | null;
}

export interface DifferingRun extends NumberedRun {
  readonly scenario: Scenario;
  /** Sorts differing runs: other effects before another state, and then the earliest step. No two attempts tie. */
  readonly rank: string;
}

export function tallyOf(effect: RunEffect, place: NumberedRun): ChangeTally {
  const { scenario, level, step } = effect;
  const countsOf = (keys: ReadonlySet<number | string>) => Object.fromEntries([...keys].map((key) => [key, 1]));
  const numbers = step && [LEVEL.effects - level, step.event, place.run, place.attempt?.index ?? 0];
  const rank = numbers?.map((number) => String(number).padStart(10, "0")).join() ?? "";
  return {
    runs: 1,
    reachingRuns: Number(effect.reached.size > 0),
    differingRuns: Number(step !== null),
    reached: countsOf(effect.reached),
    compared: countsOf(effect.compared),
    differed: countsOf(effect.differed),
    outside: countsOf(effect.outside),
    obstacles: countsOf(effect.obstacles),
    smallest: step && { ...place, scenario, rank: `${rank},${place.attempt?.search ?? ""}` },
  };
}

export function addChangeTallies(one: ChangeTally | undefined, other: ChangeTally): ChangeTally {
  if (one === undefined) return other;
  const tables = TABLES.map((table) => [table, addCounts({ ...one[table] }, other[table])]);
  return {
    ...Object.fromEntries(tables),
    runs: one.runs + other.runs,
    reachingRuns: one.reachingRuns + other.reachingRuns,
    differingRuns: one.differingRuns + other.differingRuns,
    smallest: smallerOf(one.smallest, other.smallest),
  };
}

export function smallerOf<T extends { readonly rank: string }>(one: T | null, other: T | null): T | null {
  return one === null || (other !== null && other.rank < one.rank) ? other : one;
}
