import { expect, test } from "vitest";
import type { Loose } from "../../cluster/testing.ts";
import { scaleDownOrder } from "./scale-down-order.ts";
import { SyncStory, web, webPod } from "./testing.ts";

const cost = (value: string) => ({
  metadata: { annotations: { "controller.kubernetes.io/pod-deletion-cost": value } },
});

test.each<[string, Loose, Loose]>([
  ["has no node", { node: undefined }, { phase: "Pending" }],
  ["is not ready", { ready: false }, cost("-1")],
  ["has a lower deletion cost", {}, cost("1")],
  ["has restarted more often", { status: { containerStatuses: [{ restartCount: 1 }] } }, {}],
])("the first to go is a pod that %s", (why, first, second) => {
  const pods = [webPod("ReplicaSet", 0, 2, first), webPod("ReplicaSet", 1, 2, second)];
  const story = () => new SyncStory(scaleDownOrder, web("ReplicaSet", { replicas: 1 }), pods);
  expect(story().deletes(pods[0]).violated).toBeNull();
  expect(story().deletes(pods[1]).violated).toBe(`deletes pod web-1 before web-0, which ${why}`);
});
