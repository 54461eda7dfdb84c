import { expect, test } from "vitest";
import type { BaselineRun } from "./reach.ts";
import { schedule } from "./schedule.ts";

// Small letters are short attempts, and capital letters are long runs. Each takes one second.
test.each([
  ["short attempts come first", "AaBb", 9, "", "abAB"],
  ["long runs get half of the time", "ABCabc", 4, "", "abAB"],
  ["short attempts get the time that long runs leave", "Aabcd", 4, "", "abAc"],
  ["one run of each kind is always tried", "ABab", 0.1, "", "aA"],
  ["three failures end only their own kind", "ABabcd", 99, "abc", "abcAB"],
])("%s", (_, names, seconds, failing, expected) => {
  const runs = [...names].map((hash) => ({ hash, ...(hash >= "a" && { attempts: [0] }) }) as unknown as BaselineRun);
  const hasFailed = ({ hash }: BaselineRun) => failing.includes(hash);
  let order = "";
  for (const { hash } of schedule(runs, () => order.length / seconds, hasFailed)) order += hash;
  expect(order).toBe(expected);
});
