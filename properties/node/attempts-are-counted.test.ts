import { expect, test } from "vitest";
import { attemptsAreCounted } from "./attempts-are-counted.ts";
import { exited, KubeletHarness, real, shown, spec } from "./kubelet/testing.ts";

const harness = () => new KubeletHarness(attemptsAreCounted);
const create = (run: KubeletHarness, attempt: number) =>
  run.ask("createContainer", { container: "main", attempt }).violated;

test("a container has the attempt after the last one that the runtime or the status knows", () => {
  expect(create(harness(), 0)).toBeNull();
  expect(create(harness(), 1)).toBe("kubelet-1 creates container main of pod default/web as attempt 1");
  expect(create(harness().runs(exited("main", 1, { attempt: 2 })), 3)).toBeNull();
  expect(create(harness().runs(exited("main", 1, { attempt: 2 })), 4)).not.toBeNull();
  const lost = () => harness().report({ containerStatuses: [shown("main", { restartCount: 2 })] });
  expect(create(lost(), 3)).toBeNull();
  expect(create(lost(), 2)).not.toBeNull();
});

test("an attempt that has started counts after its container was removed", () => {
  const removed = harness().runs(real("main")).ask("startContainer", { containerId: "main" }).answer({ kind: "done" });
  expect(create(removed.runs(), 0)).toMatch(/as attempt 0/);
});

test("a pod has one sandbox at a time, on its own network", () => {
  const first = () => new KubeletHarness(attemptsAreCounted, null).pod({});
  const run = (given: KubeletHarness, attempt: number, hostNetwork = false) =>
    given.ask("runPodSandbox", { attempt, hostNetwork }).violated;
  expect(run(first(), 0)).toBeNull();
  expect(run(first(), 1)).toMatch("attempt: expected 0, got 1");
  expect(run(first(), 0, true)).toMatch("hostNetwork: expected false, got true");
  expect(run(harness(), 1)).toMatch(/while the old one runs/);
});

test("a sandbox on the host's network has the ports of its containers and sidecars", () => {
  const on = (hostPort: number) => ({ ports: [{ containerPort: hostPort, hostPort }] });
  const initContainers = [spec("init", on(1)), spec("sidecar", { restartPolicy: "Always", ...on(2) })];
  const run = (...hostPorts: readonly number[]) =>
    new KubeletHarness(attemptsAreCounted, null)
      .pod({ spec: { hostNetwork: true, initContainers, containers: [spec("main", on(3))] } })
      .ask("runPodSandbox", { attempt: 0, hostNetwork: true, hostPorts }).violated;
  expect(run(2, 3)).toBeNull();
  expect(run(3)).toMatch("hostPorts: expected [2,3], got [3]");
  expect(run(1, 2, 3)).not.toBeNull();
});
