import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { node, SyncStory, web, webPod, webRevision } from "./apps/testing.ts";
import { daemonSetUpdateWithinBounds } from "./daemonset-update-within-bounds.ts";

const old = (index: number, more: Loose = {}) => webPod("DaemonSet", index, 1, more);
const next = (index: number, ready: boolean) => webPod("DaemonSet", 10 + index, 2, { node: `node-${index}`, ready });
const story = (rollingUpdate: Loose, ...others: Loose[]) =>
  new SyncStory(daemonSetUpdateWithinBounds, web("DaemonSet", { updateStrategy: { rollingUpdate } }), [
    webRevision("DaemonSet", 2),
    ...[0, 1, 2].flatMap((index) => [node(index), old(index)]),
    ...others,
  ]);

test("at most maxUnavailable nodes lose their available pod", () => {
  expect(story({ maxUnavailable: "50%" }).deletes(old(0)).deletes(old(1)).violated).toBeNull();
  expect(story({}).deletes(old(0)).deletes(old(1)).violated).toBe(
    "deletes the available pod web-1, which leaves 2 nodes without an available pod, but maxUnavailable is 1",
  );
  const broken = [0, 1].map((index) => old(index, { ready: false }));
  expect(
    story({}, ...broken)
      .deletes(old(0))
      .deletes(old(1)).violated,
  ).toBeNull();
  expect(story({}, ...broken).deletes(old(2)).violated).toMatch(/leaves 3 nodes/);
});

test("a pod that an earlier sync has deleted counts as unavailable until the expectations may have expired", () => {
  const secondAfter = (seconds: number) => story({}).deletes(old(0)).ends().after(seconds).deletes(old(1)).violated;
  expect(secondAfter(1)).toBe(
    "deletes the available pod web-1, which leaves 2 nodes without an available pod, but maxUnavailable is 1",
  );
  expect(secondAfter(300)).toBeNull();
});

test("at most maxSurge nodes get a second pod, which is available before the first goes", () => {
  const surge = { maxSurge: 1, maxUnavailable: 0 };
  expect(story(surge, next(0, true)).deletes(old(0)).creates(next(1, false)).violated).toBeNull();
  expect(story(surge, next(0, false)).creates(next(1, false)).violated).toMatch(/2 nodes then have two/);
  expect(story(surge, next(0, false)).deletes(old(0)).violated).toMatch(/leaves 1 node without .* maxUnavailable is 0/);
});

test("a surge may delete the old pod of a node that was tainted during the sync, if the others are enough", () => {
  const taints = [{ key: "busy", effect: "NoSchedule" }];
  const begun = () => story({ maxSurge: 1, maxUnavailable: 0 }, node(3, taints), old(3)).gets(web("DaemonSet"));
  expect(begun().sees(node(0, taints)).deletes(old(0)).violated).toBeNull();
  expect(begun().deletes(old(0)).violated).toMatch(/maxUnavailable is 0/);
});
