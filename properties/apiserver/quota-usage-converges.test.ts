import { expect, test } from "vitest";
import { EMPTY_QUEUE } from "../../models/machinery/client/workqueue.ts";
import { ClusterHarness } from "../cluster/testing.ts";
import { quotaUsageConverges } from "./quota-usage-converges.ts";
import { MANAGER, manager, pod, quota } from "./testing.ts";

test("the status converges, unless its recount is far away", () => {
  const run = (resyncUs: number) =>
    new ClusterHarness(quotaUsageConverges, undefined, { [MANAGER]: manager([], EMPTY_QUEUE, resyncUs) }).put(
      quota("100m"),
    );
  expect(run(10_000_000).put(pod()).pending).toBeNull();
  expect(run(10_000_000).pending).toMatch("used.cpu: expected 0, got 0.1");
  const raised = { ...quota("100m"), spec: { hard: { cpu: "1" } } };
  expect(run(300_000_000).put(raised).pending, "new limits need no recount").toMatch(/quota default\/team/);
  expect(run(300_000_000).pending).toBeNull();
  expect(run(300_000_000).exemptions).toMatchObject([{ object: "ResourceQuota default/team" }]);
});
