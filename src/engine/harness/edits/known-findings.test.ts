import { expect, test } from "vitest";
import type { RunResult } from "../run/run.ts";
import { attributeToFindings, type CandidateFinding, isFixed } from "./known-findings.ts";

/** Two bugs break `first`, one of them and another break `second`; nothing is known of `third`. */
const FINDINGS: readonly CandidateFinding[] = [
  { id: "a", properties: ["first"] },
  { id: "b", properties: ["first", "second"] },
  { id: "c", properties: ["second"] },
];

/**
 * The findings that explain the violation of `first` in a run with some failures, and the fixes that were tried.
 *
 * @param failures the violations in their order: the property, and the findings whose fixes are needed against it
 */
async function explained(failures: readonly (readonly [property: string, fixes: string])[], isLiveness = false) {
  const tried: string[] = [];
  const findings = await attributeToFindings({ property: "first" }, isLiveness, FINDINGS, async (ids) => {
    tried.push(ids.join(""));
    const left = failures.find(([, fixes]) => fixes === "" || [...fixes].some((id) => !ids.includes(id)));
    const verdict = left === undefined ? { kind: "holds" } : { kind: "violated", violation: { property: left[0] } };
    return { verdict, excuse: failures.length === 0 ? "a quorum is gone" : null } as RunResult;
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
  expect(tried).toEqual(["a", "b", "ab", "ac"]);
});

test("a fix that changes nothing alone is still tried beside the others before a violation counts as new", async () => {
  const findings = await attributeToFindings({ property: "first" }, false, FINDINGS, async (ids) => {
    const violation = { property: ids.includes("a") ? "third" : "first" };
    return { verdict: ids.length > 1 ? { kind: "holds" } : { kind: "violated", violation } } as RunResult;
  });
  expect(findings).toEqual(["a", "b"]);
});

test("a finding explains its violation even if the fix of a later one happens to avoid both", async () => {
  const findings = await attributeToFindings(
    { property: "first" },
    false,
    FINDINGS.filter(({ id }) => id !== "b"),
    async (ids) => {
      const violation = { property: ids.includes("a") ? "second" : "first" };
      return { verdict: ids.includes("c") ? { kind: "holds" } : { kind: "violated", violation } } as RunResult;
    },
  );
  expect(findings).toEqual(["a", "c"]);
});

test("a finding does not hide another violation of the same run", async () => {
  const hidden = [
    ["first", "a"],
    ["third", ""],
  ] as const;
  expect((await explained(hidden)).findings).toBeNull();
  expect((await explained([["first", ""]])).findings).toBeNull();
});

test("a run with a liveness exemption does not explain a violation after the heal", async () => {
  expect((await explained([], false)).findings).toEqual(["a"]);
  expect((await explained([], true)).findings).toBeNull();
});

test("a fix does not count if it makes an object exempt from the violated property", () => {
  const exemptObjects = [{ property: "first", object: "web", reason: "blocked" }];
  const fixed = { verdict: { kind: "holds" }, excuse: null, exemptObjects } as unknown as RunResult;
  expect(isFixed(fixed, true, { property: "first", evidence: {} })).toBe(false);
  expect(isFixed(fixed, true, { property: "first", evidence: { exempt: ["web"] } })).toBe(true);
  expect(isFixed(fixed, true, { property: "first", evidence: { mustRecover: ["web"] } })).toBe(false);
  expect(isFixed(fixed, true, { property: "first", evidence: { mustRecover: ["db"] } })).toBe(true);
  expect(isFixed(fixed, true, { property: "second", evidence: {} })).toBe(true);
});
