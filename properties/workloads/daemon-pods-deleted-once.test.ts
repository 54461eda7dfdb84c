import { expect, test } from "vitest";
import { webPod } from "./apps/testing.ts";
import { daemonPodsDeletedOnce } from "./daemon-pods-deleted-once.ts";
import { TermStory } from "./lifecycle/testing.ts";

const pod = webPod("DaemonSet", 1);
const terminating = webPod("DaemonSet", 1, 2, { deleting: true });
const story = () => new TermStory(daemonPodsDeletedOnce, "daemonset").put(pod);
const again = (run: TermStory) => run.after(1).put(terminating).asks("delete", pod).violated;

test("holds when the first deletion was not answered, or another client has requested it", () => {
  expect(again(story().asks("delete", pod).timesOut())).toBeNull();
  expect(again(story())).toBeNull();
});

test("violated by a second deletion after the first was confirmed and seen", () => {
  expect(story().asks("delete", pod).after(1).asks("delete", pod).violated).toBeNull();
  expect(again(story().asks("delete", pod))).toMatch(/^deletes pod web-1 again, though it was told 1000 ms ago/);
});

test("holds if the cache shows the first deletion only after the sync has begun", () => {
  const run = story().asks("delete", pod).after(0).asks("create", webPod("DaemonSet", 2));
  expect(run.put(terminating).asks("delete", pod).violated).toBeNull();
});
