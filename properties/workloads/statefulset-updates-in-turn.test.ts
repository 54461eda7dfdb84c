import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { READY_AT_START, SyncStory, web, webPod, webRevision } from "./apps/testing.ts";
import { statefulSetUpdatesInTurn } from "./statefulset-updates-in-turn.ts";

const pod = (ordinal: number, version: number) => webPod("StatefulSet", ordinal, version, READY_AT_START);
const story = (spec: Loose, top: number, config: Loose = {}) =>
  new SyncStory(
    statefulSetUpdatesInTurn,
    web("StatefulSet", { podManagementPolicy: "Parallel", ...spec }),
    [webRevision("StatefulSet", 2), pod(0, 1), pod(1, 1), pod(2, top)],
    config,
  );

test("the pod above must be updated, and ready for minReadySeconds", () => {
  expect(story({ minReadySeconds: 8 }, 2).after(8).deletes(pod(1, 1)).violated).toBeNull();
  expect(story({ minReadySeconds: 8 }, 2).after(7).deletes(pod(1, 1)).violated).toBe(
    "updates pod web-1, but web-2 has not been ready for 8 s",
  );
  expect(story({}, 1).deletes(pod(1, 1)).violated).toBe("updates pod web-1 before web-2");
});

test("maxUnavailable counts only with its gate", () => {
  const two = (allowsMaxUnavailable: boolean) =>
    story({ updateStrategy: { rollingUpdate: { maxUnavailable: 2 } } }, 1, { allowsMaxUnavailable })
      .deletes(pod(2, 1))
      .deletes(pod(1, 1));
  expect(two(true).violated).toBeNull();
  expect(two(true).deletes(pod(0, 1)).violated).toMatch(/while 2 are unavailable, and 2 may be/);
  expect(two(false).violated).toMatch(/while 1 are unavailable, and 1 may be/);
});

test("with that gate, a pod that is ready but not available may be replaced out of turn", () => {
  const lowest = (seconds: number) =>
    story({ minReadySeconds: 8 }, 1, { allowsMaxUnavailable: true }).after(seconds).deletes(pod(0, 1)).violated;
  expect(lowest(7)).toBeNull();
  expect(lowest(8)).toBe("updates pod web-0 before web-1");
});
