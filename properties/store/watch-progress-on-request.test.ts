import { expect, test } from "vitest";
import { fired, received, StoreHarness, watcherWith, watchResponseOf } from "./testing.ts";
import { watchProgressOnRequest } from "./watch-progress-on-request.ts";

function run(asks: boolean, tells: boolean, startRevision = 0) {
  const watchers = [watcherWith({ create: { ...watcherWith().create, startRevision } })];
  const harness = new StoreHarness(watchProgressOnRequest).step("m1", { server: { watchers } });
  harness.step("m1", {}, asks ? received("c1", { kind: "watchProgress", watchId: "w" }) : fired("watchProgress"));
  if (tells) harness.send("m1", "c1", watchResponseOf(1));
  return harness.auditLastStep("m1");
}

test("progress is told exactly on request", () => {
  expect(run(true, true)).toBeNull();
  expect(run(false, false)).toBeNull();
  expect(run(true, false)).toMatch("does not tell stream w");
  expect(run(false, true)).toMatch("has not asked");
  expect(run(true, true, 2)).toMatch("has not started");
});
