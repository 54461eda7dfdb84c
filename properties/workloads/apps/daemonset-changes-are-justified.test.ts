import { expect, test } from "vitest";
import type { Loose } from "../../cluster/testing.ts";
import { daemonSetChangesAreJustified } from "./daemonset-changes-are-justified.ts";
import { node, SyncStory, web, webPod, webRevision } from "./testing.ts";

const pod = webPod("DaemonSet", 1);
const old = webPod("DaemonSet", 1, 1);
const tainted = (effect: string) => node(1, [{ key: "busy", effect }]);
const story = (spec: Loose, ...others: Loose[]) =>
  new SyncStory(daemonSetChangesAreJustified, web("DaemonSet", spec), [webRevision("DaemonSet", 2), ...others]);

test("a pod is created on an eligible node without one", () => {
  expect(story({}, node(1)).creates(pod).violated).toBeNull();
  expect(story({}, tainted("NoSchedule")).creates(pod).violated).toMatch(/not eligible/);
  expect(story({}, node(1), old).creates(pod).violated).toMatch(/which has web-1/);
  expect(story({}, node(1)).creates(pod).creates(pod).violated).toMatch(/twice/);
});

test("a pod is deleted for NoExecute or a rolling update", () => {
  expect(story({}, tainted("NoExecute"), pod).deletes(pod).violated).toBeNull();
  expect(story({}, tainted("NoSchedule"), pod).deletes(pod).violated).toMatch(/wanted and up to date/);
  expect(story({}, node(1), old).deletes(old).violated).toBeNull();
  expect(story({ updateStrategy: { type: "OnDelete" } }, node(1), old).deletes(old).violated).toMatch(/OnDelete/);
});

test("only a surge goes by a node that has become eligible during the sync", () => {
  const surge = { updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } };
  const created = (later: Loose, ...pods: Loose[]) =>
    story(surge, tainted("NoSchedule"), ...pods)
      .gets(web("DaemonSet", surge))
      .sees(later)
      .creates(pod).violated;
  expect(created(node(1), old)).toBeNull();
  expect(created(tainted("NoSchedule"), old)).toMatch(/not eligible/);
  expect(created(node(1))).toMatch(/not eligible/);
});
