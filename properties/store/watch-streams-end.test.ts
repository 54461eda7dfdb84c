import { expect, test } from "vitest";
import { fired, StoreHarness, watcherWith } from "./testing.ts";
import { watchStreamsEnd } from "./watch-streams-end.ts";

const run = (now: number, drops: boolean) =>
  new StoreHarness(watchStreamsEnd)
    .step("m1", { server: { watchers: [watcherWith({ sequence: 2 })] } })
    .step("m1", drops ? { server: { watchers: [] } } : {}, fired("watchProgress", now))
    .auditLastStep("m1");

test("a stream is dropped exactly after its timeout", () => {
  expect(run(1_000_000, true)).toBeNull();
  expect(run(900_000, false)).toBeNull();
  expect(run(900_000, true)).toMatch("drops stream w after 900 ms");
  expect(run(1_000_000, false)).toMatch("keeps stream w");
});
