import { expect, test } from "vitest";
import { attributeToFindings, type CandidateFinding } from "./known-findings.ts";
import type { RunResult } from "./run.ts";

/** Two bugs break `first`, one of them and another break `second`; nothing is known of `third`. */
const FINDINGS: readonly CandidateFinding[] = [
  { id: "a", properties: ["first"] },
  { id: "b", properties: ["first", "second"] },
  { id: "c", properties: ["second"] },
];

/**
 * What explains the violation of `first` in a run that goes wrong in some ways, and what was tried for it.
 *
 * @param flaws what goes wrong, the first first: the property, and the findings whose fixes are needed against it
 */
async function explained(flaws: readonly (readonly [property: string, fixes: string])[], isLiveness = false) {
  const tried: string[] = [];
  const findings = await attributeToFindings({ property: "first" }, isLiveness, FINDINGS, async (ids) => {
    tried.push(ids.join(""));
    const left = flaws.find(([, fixes]) => fixes === "" || [...fixes].some((id) => !ids.includes(id)));
    const verdict = left === undefined ? { kind: "holds" } : { kind: "violated", violation: { property: left[0] } };
    return { verdict, excuse: flaws.length === 0 ? "a quorum is gone" : null } as RunResult;
  });
  return { findings, tried };
}

test("a violation comes from the finding whose fix alone makes the run hold", async () => {
  expect(await explained([["first", "b"]])).toEqual({ findings: ["b"], tried: ["a", "b"] });
});

test("a run may show several findings, even if they violate different properties", async () => {
  expect((await explained([["first", "ab"]])).findings).toEqual(["a", "b"]);
  const { findings, tried } = await explained([
    ["first", "a"],
    ["second", "c"],
  ]);
  expect(findings).toEqual(["a", "c"]);
  expect(tried).toEqual(["a", "b", "ab", "abc", "bc", "ac", "a"]);
});

test("a finding does not hide another violation of the same run", async () => {
  const hidden = [
    ["first", "a"],
    ["third", ""],
  ] as const;
  expect((await explained(hidden)).findings).toBeNull();
  expect((await explained([["first", ""]])).findings).toBeNull();
});

test("an excused run does not explain a violation after the heal", async () => {
  expect((await explained([], false)).findings).toEqual(["a"]);
  expect((await explained([], true)).findings).toBeNull();
});
