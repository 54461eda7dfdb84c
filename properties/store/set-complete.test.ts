import { expect, test } from "vitest";
import { setComplete } from "./set-complete.ts";
import { putOf, StoreHarness } from "./testing.ts";

const add = (element: string) => ({ kind: "setAdd" as const, session: 0, set: "s", element });
const read = { kind: "setRead" as const, session: 0, set: "s" };
const harness = () => new StoreHarness(setComplete);

test("holds when reads have all acknowledged elements, and some with an unknown outcome", () => {
  const run = harness().ask("c1", "a", add("x")).run(putOf("s/x", "x")).done("c1", "a");
  run.ask("c2", "b", add("y")).done("c2", "b", null, "unknown").ask("c1", "r", read).done("c1", "r", ["x"]);
  run.ask("c1", "q", read).done("c1", "q", ["x", "y"]);
  expect(run.lead("m1", 1).atEnd().violated).toBeNull();
});

test("violated by a read without an element that was acknowledged before it began", () => {
  const run = harness().ask("c1", "a", add("x")).ask("c2", "early", read).done("c1", "a").ask("c2", "r", read);
  expect(run.done("c2", "early", []).violated).toBeNull();
  expect(run.done("c2", "r", []).violated).toBe(
    "set s, read by c2 (r): x is not in it, though its addition was acknowledged",
  );
});

test("violated by an element that was refused or never added", () => {
  const run = harness().ask("c1", "a", add("x")).done("c1", "a", null, "failed").ask("c2", "r", read);
  expect(run.done("c2", "r", ["x"]).violated).toBe("set s, read by c2 (r): x is in it, but nobody added it");
});

test("violated by an element that is missing at the end", () => {
  const run = harness().ask("c1", "a", add("x")).done("c1", "a").lead("m1", 1);
  expect(run.atEnd().violated).toBe("set s, at the end at m1: x is not in it, though its addition was acknowledged");
});

test("does not judge a set that other writes have changed", () => {
  const call = { kind: "call" as const, session: 0, endpoint: null };
  const run = harness().ask("c2", "d", {
    ...call,
    request: { kind: "deleteRange", key: "a", rangeEnd: "\0", prevKv: false },
  });
  expect(run.ask("c1", "a", add("x")).done("c1", "a").lead("m1", 1).atEnd().violated).toBeNull();
});
