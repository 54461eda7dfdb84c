import { expect, test } from "vitest";
import { updateRequest } from "../../models/machinery/client/requests.ts";
import { EMPTY_QUEUE, queueAdd } from "../../models/machinery/client/workqueue.ts";
import { ClusterDrill } from "../cluster/testing.ts";
import { quotaUsageIsCounted } from "./quota-usage-is-counted.ts";
import { MANAGER, manager, pod, quota } from "./testing.ts";

const counting = () =>
  new ClusterDrill(quotaUsageIsCounted, undefined, { [MANAGER]: manager([pod()]) }).put(quota("100m"));

test("the controller writes what its caches show", () => {
  const written = (used: string) => {
    const run = counting();
    run.call(MANAGER, updateRequest(quota(used), "status"));
    return run.violated;
  };
  expect(written("100m")).toBeNull();
  expect(written("0")).toMatch(/says that 0 cpu are in use, but 0.1 are/);
});

test("the controller counts again when a pod goes", () => {
  expect(counting().step(MANAGER, manager([], queueAdd(EMPTY_QUEUE, "default/team"))).violated).toBeNull();
  expect(counting().step(MANAGER, manager([])).violated).toMatch(/sees a change for quota default\/team/);
});
