import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterHarness, podOf } from "../cluster/testing.ts";
import { runningPodsFit } from "./running-pods-fit.ts";
import { containerOf, runs } from "./testing.ts";

const pod = (name: string, cpu: string) =>
  podOf(name, {
    node: "node-1",
    spec: { containers: [{ name: "main", resources: { requests: { cpu, memory: "64Mi" } } }] },
  });

function harness(): ClusterHarness {
  const run = new ClusterHarness(runningPodsFit);
  const kubelet = run.process("kubelet-1");
  kubelet.config = { ...kubelet.config, node: "node-1", allocatable: { cpu: "1", memory: "1Gi", pods: "2" } } as never;
  return run.put(pod("a", "600m")).put(pod("b", "500m")).put(pod("c", "400m"));
}
const [a, b, c] = ["a", "b", "c"].map((name) => containerOf(name));

test("holds while the running pods fit, however many are bound", () => {
  expect(runs(harness(), "runtime-1", a!, c!).violated).toBeNull();
  expect(runs(harness().remove(pod("a", "600m")), "runtime-1", a!, b!).violated).toBeNull();
});

test("violated by running pods that do not fit", () => {
  expect(runs(harness(), "runtime-1", a!, b!).violated).toBe(
    "the pods that run on node-1 request 1.1 of cpu, but it has only 1",
  );
  const small = ["d", "e", "f"].map((name) => containerOf(name));
  const run = harness();
  for (const name of ["d", "e", "f"]) run.put(pod(name, "1m"));
  expect(runs(run, "runtime-1", ...small).violated).toBe("3 pods run on node-1, which only has room for 2");
});

test("a pod that a restarted kubelet has rejected counts for as long as it runs", () => {
  const run = harness().step("kubelet-1", { workers: mapSet(emptyOrderedMap(), "Pod-a", { cause: "rejected" }) });
  expect(runs(run, "runtime-1", a!, b!).violated).toMatch("request 1.1 of cpu");
});
