import { expect, test } from "vitest";
import type { MonitorContext } from "../engine/checkers/property.ts";
import { sentenceOf } from "../engine/checkers/remarks.ts";
import type { ProcessView } from "../engine/simulator/system.ts";
import { assertionProperties } from "./antithesis.ts";
import type { AssertionCall } from "./sandbox/go/output/assertion-calls.ts";
import type { ProgramTypes } from "./sandbox/node/machine.ts";

const call = (kind: AssertionCall["kind"], message: string | null, isOwn = true): AssertionCall => ({
  kind,
  message,
  file: "app/main.go",
  line: 7,
  isOwn,
});

function hit(type: string, message: string, condition: boolean, mustHit = true): string {
  const location = { file: "app/main.go", begin_line: 7 };
  const fields = { assert_type: type, message, condition, hit: true, must_hit: mustHit, location, details: { n: 1 } };
  return JSON.stringify({ antithesis_assert: fields });
}

/** What each property reports about a program that prints some lines. */
function reportsOf(calls: readonly AssertionCall[] | null | undefined, ...printed: readonly string[]) {
  return assertionProperties(calls).map(({ id, required, monitor }) => {
    const reports: string[] = [];
    const context = { violate: (why: string) => reports.push(why), reach: () => reports.push("reached") };
    const made = monitor(context as unknown as MonitorContext<ProgramTypes>);
    made.onBoot!({ id: "n1", state: { printed } } as unknown as ProcessView<ProgramTypes>);
    return [required === true ? `${id}!` : id, ...reports, ...(made.remarks?.().map(sentenceOf) ?? [])].join(" | ");
  });
}

test("each assertion is a property, and the program's own ones must be reached", () => {
  const calls = [
    call("always", "a"),
    call("always", "a"),
    call("always", "A"),
    call("sometimes", "b"),
    call("sometimes", "c"),
    call("never-false", "d"),
    call("always", "e", false),
    call("unreachable", "f"),
  ];
  const printed = [hit("always", "a", true), hit("sometimes", "b", false), hit("reachability", "c", true)];
  expect(reportsOf(calls, ...printed)).toEqual([
    "assert-a! | reached",
    "assert-a-2!",
    "assert-b!",
    "assert-c! | reached",
    "assert-d",
    "assert-d evaluated",
    "assert-e",
    "assert-e evaluated",
    "assert-f",
    "other assertions",
  ]);
});

test("a false assertion is a violation, also without a literal message, or in the middle of a line", () => {
  const violation = 'on n1, the assertion "x" fails at app/main.go:7: {"n":1}';
  const unreachable = `waiting… ${hit("reachability", "x", false, false)}`;
  expect(reportsOf([call("unreachable", null)], unreachable)[0]).toBe(`assert-at-main-go-7 | reached | ${violation}`);
  expect(reportsOf([], hit("always", "x", false))[0]).toContain(`${violation} | some assertions are not found`);
  expect(reportsOf(undefined, hit("always", "x", true))[0]).toContain("has no list of its assertions");
  expect(reportsOf(null)).toEqual([]);
});
