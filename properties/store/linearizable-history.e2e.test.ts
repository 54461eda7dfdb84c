import { expect, test } from "vitest";
import { linearizableHistory } from "./linearizable-history.ts";
import { putOf, rangeOf, StoreHarness } from "./testing.ts";

test("a read with other content is a violation also if too many calls are open for a search", () => {
  const run = new StoreHarness(linearizableHistory);
  for (let i = 0; i < 16; i++) run.call(`c${1 + (i % 2)}`, "m1", `w${i}`, putOf("a", `${i}`));
  for (let i = 0; i < 16; i++) run.run(putOf("a", `${i}`), `w${i}`);
  run.call("c2", "m2", "r1", rangeOf("a"));
  run.answer("m2", "c2", "r1", { kind: "range", revision: 17, kvs: [], count: 0, more: false });
  expect(run.violated).toMatch(/^no order of the calls explains c2's read of a/);
});
