import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { restartsKeepToTheUnit } from "./restarts-keep-to-the-unit.ts";
import { containerOf } from "./testing.ts";

const sandbox = (state: string, attempt = 0): Loose => ({ id: `Pod-a-${attempt}`, podUid: "Pod-a", state, attempt });

function harness(runtime: string, sandboxes: readonly Loose[], phase = "sync"): ClusterHarness {
  const run = new ClusterHarness(restartsKeepToTheUnit);
  const { config }: Loose = run.process("runtime-1");
  const workers = mapSet(emptyOrderedMap<Loose>(), "Pod-a", { uid: "Pod-a", phase, pod: { spec: {} } });
  return run.step("runtime-1", { config: { ...config, runtime }, sandboxes }).step("kubelet-1", { workers });
}

function ask(run: ClusterHarness, request: Loose): ClusterHarness {
  return run.send("kubelet-1", "runtime-1", { kind: "criCall", id: "c", request: { podUid: "Pod-a", ...request } });
}

const stop: Loose = { kind: "stopPodSandbox", sandboxId: "Pod-a-0" };
const again: Loose = { kind: "runPodSandbox", podNamespace: "default", podName: "a", attempt: 1 };

test("holds for a new sandbox if the old one was not ready, there were two, or the runtime is rkt", () => {
  expect(ask(harness("docker", [sandbox("notReady")]), again).violated).toBeNull();
  expect(ask(ask(harness("docker", [sandbox("ready"), sandbox("ready", 1)]), stop), again).violated).toBeNull();
  expect(ask(ask(harness("rkt", [sandbox("ready")]), stop), again).violated).toBeNull();
  expect(ask(harness("docker", [sandbox("ready")]), stop).violated).toBeNull();
});

test("violated by a restart of a whole pod with docker", () => {
  expect(ask(ask(harness("docker", [sandbox("ready")]), stop), again).violated).toBe(
    "kubelet-1 restarts the whole pod default/a, but docker restarts single containers",
  );
});

test("violated by a restart of a single container with rkt", () => {
  const containers = [
    containerOf("a", { state: "exited" }),
    containerOf("a", { attempt: 1, state: "created", startedAt: 0 }),
  ];
  const start = { kind: "startContainer", containerId: "Pod-a-main-1" };
  const alone = (runtime: string) =>
    ask(harness(runtime, [sandbox("ready")]).step("runtime-1", { containers }), start).violated;
  expect(alone("docker")).toBeNull();
  expect(alone("rkt")).toMatch(/restarts only container main of pod default\/a, but rkt restarts whole pods/);
});
