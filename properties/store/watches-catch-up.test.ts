import { expect, test } from "vitest";
import type { ClientRequest } from "../../models/client/types.ts";
import { WatchStory } from "./watch-testing.ts";
import { watchesCatchUp } from "./watches-catch-up.ts";

const story = () => new WatchStory(watchesCatchUp);

test("holds when all events were sent, and without watches", () => {
  expect(story().put("a").harness.pending).toBeNull();
  expect(story().open({ rangeEnd: "c" }).put("a", "z").tell(2).harness.pending).toBeNull();
  expect(story().open({ startRevision: 9 }).put("a").harness.pending).toBeNull();
});

test("pending while a watch has not been told", () => {
  const run = story().open().put("a", "b").tell(2);
  expect(run.harness.pending).toBe("watch op1 of c1, now at m1, has not been told of revision 3");
  expect(run.tell(3).harness.pending).toBeNull();
});

test("pending while the rest of a revision is missing, and when its stream was lost", () => {
  const run = story().open({ fragment: true }).putTogether("a", "b");
  expect(run.respond({ events: run.events(2).slice(0, 1), fragment: true }).harness.pending).toMatch(/revision 2/);
  run.open({ fragment: true, startRevision: 2 }, "m2");
  expect(run.harness.pending).toBe("watch op1 of c1, now at m2, has not been told of revision 2");
});

test("gives what is new the grace time, and no more; a watch that is over is not waited for", () => {
  const run = story().open().put("a").tell(2);
  expect(run.harness.pending).toBeNull();
  run.put("b");
  expect([run.harness.pending, run.harness.pending]).toEqual([null, null]);
  run.harness.now = 3_400_001;
  expect(run.harness.pending).toMatch(/has not been told of revision 3/);
  run.harness.stepClient("c1", { watches: [] });
  expect(run.harness.pending).toBeNull();
});

test("pending when a client neither serves a watch nor has ended it", () => {
  const watch = { kind: "watch", session: 0, create: {}, forUs: 0 } as ClientRequest;
  expect(story().harness.ask("c1", "lost", watch).pending).toBe("c1 neither serves watch lost nor has ended it");
});
