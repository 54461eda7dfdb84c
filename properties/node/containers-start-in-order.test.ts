import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { containersStartInOrder } from "./containers-start-in-order.ts";
import { exited, KubeletHarness, real, S, spec } from "./kubelet/testing.ts";

const create = (run: KubeletHarness, container: string) =>
  run.ask("createContainer", { container, sandboxId: "Pod-web-0" }).violated;
const withInit = (more: Loose = {}) =>
  new KubeletHarness(containersStartInOrder, { initContainers: [spec("init", more)] });
const withSidecar = () => withInit({ restartPolicy: "Always", startupProbe: {} }).runs(real("init"));

test("a main container waits for the success of an init container, which runs once", () => {
  expect(create(withInit().runs(exited("init", 0)), "main")).toBeNull();
  expect(create(withInit().runs(exited("init", 1)), "main")).toBe(
    "kubelet-1 creates container main of pod default/web before init has succeeded",
  );
  expect(create(withInit().runs(exited("init", 1)), "init")).toBeNull();
  expect(create(withInit().runs(exited("init", 0)), "init")).toMatch(/again in the same sandbox/);
});

test("a main container waits for the startup probe of a sidecar", () => {
  const sidecar = () => withSidecar().ask("runPodSandbox", {}).answer({ kind: "sandbox", sandboxId: "Pod-web-0" });
  expect(create(sidecar().probed("init", "startup", true), "main")).toBeNull();
  expect(create(sidecar().probed("init", "startup", false), "main")).toMatch(
    /before init has passed its startup probe/,
  );
});

test("an earlier kubelet may have probed a sidecar in its sandbox, whatever time of creation that shows", () => {
  expect(create(withSidecar(), "main")).toBeNull();
});

test("a postStart hook begins when its container has started", () => {
  const answered = (hookSeconds: number | null) => {
    const containers = [spec("main", { lifecycle: { postStart: { sleep: { seconds: 3 } } } })];
    const run = new KubeletHarness(containersStartInOrder, { containers })
      .runs(real("main"))
      .ask("startContainer", { containerId: "main" });
    const hook = { what: "postStart", about: "main", deadlineNow: (hookSeconds ?? 0) * S };
    return run.answer({ kind: "done" }, hookSeconds === null ? undefined : hook).violated;
  };
  expect(answered(3)).toBeNull();
  expect(answered(2)).toMatch(/does not run the postStart hook of container main/);
  expect(answered(null)).toMatch(/does not run the postStart hook/);
});
