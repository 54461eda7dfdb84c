import { expect, test } from "vitest";
import type { Loose } from "../cluster/testing.ts";
import { containersStartInOrder } from "./containers-start-in-order.ts";
import { exited, KubeletDrill, real, spec } from "./kubelet/testing.ts";

const create = (run: KubeletDrill, container: string) =>
  run.ask("createContainer", { container, sandboxId: "Pod-web-0" }).violated;
const withInit = (more: Loose = {}) =>
  new KubeletDrill(containersStartInOrder, { initContainers: [spec("init", more)] });

test("a main container waits for the success of an init container, which runs once", () => {
  expect(create(withInit().runs(exited("init", 0)), "main")).toBeNull();
  expect(create(withInit().runs(exited("init", 1)), "main")).toBe(
    "kubelet-1 creates container main of pod default/web before init has succeeded",
  );
  expect(create(withInit().runs(exited("init", 1)), "init")).toBeNull();
  expect(create(withInit().runs(exited("init", 0)), "init")).toMatch(/again in the same sandbox/);
});

test("a main container waits for the startup probe of a sidecar", () => {
  const sidecar = () => withInit({ restartPolicy: "Always", startupProbe: {} }).runs(real("init"));
  expect(create(sidecar().probed("init", "startup", true), "main")).toBeNull();
  expect(create(sidecar().probed("init", "startup", false), "main")).toMatch(
    /before init has passed its startup probe/,
  );
});
