import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { podAddressesAreUnique } from "./pod-addresses-are-unique.ts";
import { containerOf } from "./testing.ts";

const sandbox = (pod: string, ip: string, state = "ready"): Loose => ({
  id: `Pod-${pod}-0`,
  podUid: `Pod-${pod}`,
  podNamespace: "default",
  podName: pod,
  state,
  ip,
});

const node = (podCIDR: string) => objectOf("Node", "node-1", { spec: { podCIDR } });

function harness(): ClusterHarness {
  const run = new ClusterHarness(podAddressesAreUnique).put(node("10.244.1.0/24"));
  const runtime: Loose = run.process("runtime-1");
  return run.step("runtime-1", { config: { ...runtime.config, node: "node-1", podCIDR: "" } });
}

function runsWith(...sandboxes: readonly Loose[]): string | null {
  return harness().step("runtime-1", { sandboxes, containers: [containerOf("a")] }).violated;
}

test("holds when each pod has its own address, has released it, or uses the host's", () => {
  expect(runsWith(sandbox("a", "10.244.1.2"), sandbox("b", "10.244.1.3"))).toBeNull();
  expect(runsWith(sandbox("a", "10.244.1.2"), sandbox("b", "10.244.1.2", "notReady"))).toBeNull();
  expect(runsWith(sandbox("a", ""), sandbox("b", ""))).toBeNull();
});

test("violated by the address of another pod, or of another node's block", () => {
  expect(runsWith(sandbox("a", "10.244.1.2"), sandbox("b", "10.244.1.2"))).toBe(
    "pod default/a runs at runtime-1 with the address 10.244.1.2, which pod default/b has, too",
  );
  expect(runsWith(sandbox("a", "10.244.2.2"))).toMatch(/but its node only had 10\.244\.1\.0\/24/);
});

test("holds when a sandbox keeps its address although its node got another block", () => {
  const run = harness().put(node("10.244.2.0/24"));
  const sandboxes = [sandbox("a", "10.244.1.2"), sandbox("b", "10.244.2.2")];
  expect(run.step("runtime-1", { sandboxes, containers: [containerOf("a"), containerOf("b")] }).violated).toBeNull();
});
