import { expect, test } from "vitest";
import { exited, KubeletHarness, real, spec } from "./kubelet/testing.ts";
import { startsAreNotLate } from "./starts-are-not-late.ts";

test("the first restart is due at once, and the second after 10 s", () => {
  const crashed = () => new KubeletHarness(startsAreNotLate).runs(exited("main", 1));
  expect(crashed().tick(1).violated).toBe("kubelet-1 does not start container main of pod default/web, which is due");
  const again = () => crashed().ask("createContainer", { container: "main" }).answer({ kind: "container" });
  expect(again().tick(9).violated).toBeNull();
  expect(again().tick(11).violated).not.toBeNull();
});

test("a main container is due when the init container has succeeded", () => {
  const harness = () => new KubeletHarness(startsAreNotLate, { initContainers: [spec("init")] });
  expect(harness().runs(real("init")).tick(1).violated).toBeNull();
  expect(harness().runs(exited("init", 0)).tick(1).violated).toMatch(/does not start container main/);
});

test("a container that is killed for a new image starts again, even under the policy Never", () => {
  const ends = (image: string) =>
    new KubeletHarness(startsAreNotLate, { restartPolicy: "Never", containers: [spec("main", { image })] })
      .runs(real("main"))
      .ask("stopContainer", { containerId: "main" })
      .answer({ kind: "done" })
      .ask("stopPodSandbox", { containerId: "Pod-web-0" }).violated;
  expect(ends("web:1")).toBeNull();
  expect(ends("web:2")).toMatch(/does not start container main of pod default\/web again/);
});

test("a container that is killed for a failed probe stays down under the policy Never, even with a new image", () => {
  const main = spec("main", { image: "web:2", livenessProbe: { failureThreshold: 1 } });
  const run = new KubeletHarness(startsAreNotLate, { restartPolicy: "Never", containers: [main] })
    .runs(real("main"))
    .probed("main", "liveness", false)
    .ask("stopContainer", { containerId: "main" })
    .answer({ kind: "done" });
  expect(run.ask("stopPodSandbox", { containerId: "Pod-web-0" }).violated).toBeNull();
});

test("a container that is killed for a new image need not start again without the Secret of its variables", () => {
  const main = spec("main", { image: "web:2", envFrom: [{ secretRef: { name: "login" } }] });
  const ends = (awaitsSecrets: boolean) =>
    new KubeletHarness(startsAreNotLate, { restartPolicy: "Never", containers: [main] }, { awaitsSecrets })
      .runs(real("main"))
      .ask("stopContainer", { containerId: "main" })
      .answer({ kind: "done" })
      .ask("stopPodSandbox", { containerId: "Pod-web-0" }).violated;
  expect(ends(true)).toBeNull();
  expect(ends(false)).not.toBeNull();
});

test("a backoff that begins above its limit may be that long again", () => {
  const run = new KubeletHarness(startsAreNotLate, {}, { imageBackoffMaxUs: 2_000_000 });
  for (let i = 0; i < 2; i++) run.after(10).ask("pullImage", { image: "web:1" }).answer({ kind: "error" });
  expect(run.tick(9).violated).toBeNull();
  expect(run.tick(2).violated).not.toBeNull();
});
