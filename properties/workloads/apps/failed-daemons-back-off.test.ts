import { expect, test } from "vitest";
import { failedDaemonsBackOff } from "./failed-daemons-back-off.ts";
import { node, SyncStory, web, webPod, webRevision } from "./testing.ts";

function replacedAfter(...seconds: number[]): string | null {
  const failed = webPod("DaemonSet", 1, 2, { phase: "Failed" });
  const config = { failedPodsBackoffUs: 1_000_000, failedPodsBackoffMaxUs: 3_000_000 };
  const story = new SyncStory(
    failedDaemonsBackOff,
    web("DaemonSet"),
    [webRevision("DaemonSet", 2), node(1), failed],
    config,
  );
  for (const wait of seconds) story.after(wait).deletes(failed).ends();
  return story.violated;
}

test("the backoff doubles up to its limit, and is forgotten after twice that time", () => {
  expect(replacedAfter(0, 1, 2, 3, 3, 7, 1)).toBeNull();
  expect(replacedAfter(0, 1, 1)).toBe("deletes failed pod web-1 after 1000 ms of a backoff of 2000 ms");
});
