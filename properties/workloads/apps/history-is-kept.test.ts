import { expect, test } from "vitest";
import type { Loose } from "../../cluster/testing.ts";
import { historyIsKept } from "./history-is-kept.ts";
import { SyncStory, web, webPod, webRevision, webSet } from "./testing.ts";

test("a Deployment deletes only its oldest sets beyond the limit, when they have no pods", () => {
  const deleted = (set: Loose) =>
    new SyncStory(historyIsKept, web("Deployment", { revisionHistoryLimit: 1 }), [
      webSet(0, 0),
      webSet(1, 0),
      webSet(2, 3),
      set,
    ]).deletes(set).violated;
  expect(deleted(webSet(0, 0))).toBeNull();
  expect(deleted(webSet(1, 0))).toMatch(/one of its last 1 old sets/);
  expect(deleted(webSet(0, 1))).toMatch(/may still have pods/);
});

test.each(["StatefulSet", "DaemonSet"])(
  "a %s keeps revisions that are in use, and numbers new ones in turn",
  (kind) => {
    const [old, next] = [webRevision(kind, 1), webRevision(kind, 2)];
    const story = (revisionHistoryLimit: number, ...others: Loose[]) =>
      new SyncStory(historyIsKept, web(kind, { revisionHistoryLimit }), [old, ...others]);
    expect(story(0).creates(next).deletes(old).violated).toBeNull();
    expect(story(1, next).deletes(old).violated).toMatch(/within its history limit/);
    expect(story(0, next, webPod(kind, 0, 1)).deletes(old).violated).toMatch(/in use/);
    expect(story(0).creates({ ...next, revision: 1 }).violated).toBe("writes v2 as revision 1 instead of 2");
  },
);
