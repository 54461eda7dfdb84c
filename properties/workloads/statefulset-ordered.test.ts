import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { SyncStory, web, webPod } from "./apps/testing.ts";
import { statefulSetOrdered } from "./statefulset-ordered.ts";

const pod = (ordinal: number, more: Loose = {}) => webPod("StatefulSet", ordinal, 2, more);
const story = (spec: Loose, ...pods: Loose[]) => new SyncStory(statefulSetOrdered, web("StatefulSet", spec), pods);

test("holds from the bottom up, from the top down, and for parallel pods", () => {
  expect(story({}).creates(pod(0)).violated).toBeNull();
  expect(story({}, pod(0)).creates(pod(1)).violated).toBeNull();
  expect(story({ ordinals: { start: 1 } }).creates(pod(1)).violated).toBeNull();
  expect(story({ replicas: 1 }, pod(0), pod(1), pod(2)).deletes(pod(2)).violated).toBeNull();
  expect(story({ podManagementPolicy: "Parallel" }).creates(pod(1)).violated).toBeNull();
});

test("violated out of order", () => {
  expect(story({}).creates(pod(1)).violated).toBe("creates pod web-1, but web-0 does not exist");
  expect(story({}, pod(0, { phase: "Pending" })).creates(pod(1)).violated).toMatch(/web-0 is not ready/);
  expect(story({ replicas: 1 }, pod(0), pod(1), pod(2)).deletes(pod(1)).violated).toBe(
    "scales web-1 down, but web-2 still exists",
  );
  expect(story({ replicas: 1 }, pod(0, { ready: false }), pod(1)).deletes(pod(1)).violated).toMatch(
    /web-0 is not ready/,
  );
});

test("a surplus pod that is not ready waits for a lower one, unless it has ended", () => {
  const deleting = (last: ReturnType<typeof pod>) =>
    story({ replicas: 1 }, pod(0), pod(1, { ready: false }), last).deletes(last).violated;
  expect(deleting(pod(2, { ready: false }))).toMatch(/web-1 is not ready/);
  expect(deleting(pod(2, { phase: "Failed" }))).toBeNull();
});
