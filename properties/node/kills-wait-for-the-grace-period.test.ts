import { expect, test } from "vitest";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { killsWaitForTheGracePeriod } from "./kills-wait-for-the-grace-period.ts";
import { containerOf, runs } from "./testing.ts";

/** A container gets a stop with a grace period of 5 s, and is in this state some seconds later. */
function stopped(seconds: number, state: "running" | "exited"): string | null {
  const request = { kind: "stopContainer", containerId: containerOf("web").id, graceUs: 5_000_000 };
  const input: Loose = { kind: "receive", now: 0, message: { kind: "criCall", id: "1", request } };
  const later: Loose = { kind: "timer", now: seconds * 1_000_000 };
  return runs(new ClusterHarness(killsWaitForTheGracePeriod), "runtime-1", containerOf("web"))
    .step("runtime-1", {}, input)
    .step("runtime-1", { containers: [containerOf("web", { state })] }, later).violated;
}

test("a container is killed at the end of its grace period", () => {
  expect(stopped(4, "running")).toBeNull();
  expect(stopped(5, "exited")).toBeNull();
  expect(stopped(4, "exited")).toBe("runtime-1 kills container main of pod default/web too early");
  expect(stopped(6, "running")).toMatch(/does not kill/);
});
