import { expect, test } from "vitest";
import { deadContainersAreRemoved } from "./dead-containers-are-removed.ts";
import { exited, KubeletHarness, real, spec } from "./kubelet/testing.ts";

const remove = (run: KubeletHarness, containerId: string) => run.ask("removeContainer", { containerId }).violated;
const [first, second] = ["first", "second"].map((id) => exited("main", 1, { id }));

test("only the newest dead container of a name stays", () => {
  const harness = () => new KubeletHarness(deadContainersAreRemoved);
  expect(remove(harness().runs(first, second), "first")).toBeNull();
  expect(remove(harness().runs(first, second), "second")).toMatch(/although no newer one has ended/);
  expect(harness().runs(second, real("main")).tick(1).violated).toBeNull();
  expect(harness().runs(first, second, real("main")).tick(1).violated).toBe(
    "kubelet-1 keeps an old dead container main of pod default/web",
  );
});

test("the container that restarts all others is removed last", () => {
  const restartPolicyRules = [{ action: "RestartAllContainers", exitCodes: { operator: "In", values: [1] } }];
  const containers = [spec("main", { restartPolicyRules }), spec("other")];
  const harness = () => new KubeletHarness(deadContainersAreRemoved, { containers });
  expect(remove(harness().runs(first, exited("other", 0)), "other")).toBeNull();
  expect(remove(harness().runs(first), "first")).toBeNull();
  expect(remove(harness().runs(first, exited("other", 0)), "first")).toMatch(/before the others that it restarts/);
});

test("an old sandbox stays only with a container", () => {
  const beside = (sandboxId: string) =>
    new KubeletHarness(deadContainersAreRemoved)
      .runs({ ...first, sandboxId }, real("main"))
      .hasOldSandbox()
      .tick(1).violated;
  expect(beside("old")).toBeNull();
  expect(beside("Pod-web-0")).toMatch(/keeps an old sandbox/);
});
