import { expect, test } from "vitest";
import { updateRequest } from "../../models/machinery/client/requests.ts";
import { EMPTY_QUEUE, queueAdd } from "../../models/machinery/client/workqueue.ts";
import { microsOf } from "../cluster/objects.ts";
import { ClusterHarness, type Loose, withMeta } from "../cluster/testing.ts";
import { quotaUsageIsCounted } from "./quota-usage-is-counted.ts";
import { MANAGER, manager, pod, quota } from "./testing.ts";

const counting = () =>
  new ClusterHarness(quotaUsageIsCounted, undefined, { [MANAGER]: manager([pod()]) }).put(quota("100m"));

test("the controller writes what its caches show", () => {
  const written = (used: string) => {
    const run = counting();
    run.call(MANAGER, updateRequest(quota(used), "status"));
    return run.violated;
  };
  expect(written("100m")).toBeNull();
  expect(written("0")).toMatch("used.cpu: expected 0.1, got 0");
});

test("the controller counts again when a pod goes", () => {
  expect(counting().step(MANAGER, manager([], queueAdd(EMPTY_QUEUE, "default/team"))).violated).toBeNull();
  expect(counting().step(MANAGER, manager([])).violated).toMatch(/sees a change for quota default\/team/);
});

test("a pod that is being deleted counts until a grace period after its deletion was due", () => {
  const terminating = withMeta(pod(), { deletionTimestamp: "2026-01-01T00:00:30Z", deletionGracePeriodSeconds: 30 });
  const releasedAt = (time: string) => {
    const timer: Loose = { kind: "timer", wall: microsOf(time) };
    const run = counting().step(MANAGER, manager([terminating]), timer);
    run.call(MANAGER, updateRequest(quota("0"), "status"));
    return run.violated;
  };
  expect(releasedAt("2026-01-01T00:01:00Z")).toMatch("used.cpu: expected 0.1, got 0");
  expect(releasedAt("2026-01-01T00:01:01Z")).toBeNull();
});
