import { expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { oneInstanceOfAContainer } from "./one-instance-of-a-container.ts";
import { containerOf, runs } from "./testing.ts";

const harness = () => runs(new ClusterHarness(oneInstanceOfAContainer), "runtime-1", containerOf("a"));
const again = containerOf("a", { attempt: 1 });

test("holds for another container, and when the previous one is dead or its host is down", () => {
  expect(runs(harness(), "runtime-1", containerOf("a"), containerOf("a", { container: "log" })).violated).toBeNull();
  expect(runs(harness(), "runtime-1", containerOf("a", { state: "exited" }), again).violated).toBeNull();
  expect(runs(harness().crash("runtime-1").crash("kubelet-1"), "runtime-2", again).violated).toBeNull();
});

test("violated by a second instance on any node, even if the first runtime is down", () => {
  expect(runs(harness(), "runtime-1", containerOf("a"), again).violated).toBe(
    "container main of pod default/a runs twice: Pod-a-main-0 at runtime-1, and Pod-a-main-1 at runtime-1",
  );
  expect(runs(harness().crash("runtime-1"), "runtime-2", again).violated).toMatch(/and Pod-a-main-1 at runtime-2/);
});
