import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet, type OrderedMap } from "../../models/kernel/index.ts";
import { ClusterDrill, type Loose, podOf } from "../cluster/testing.ts";
import { refusalsAreDue } from "./refusals-are-due.ts";
import { containerOf, runs } from "./testing.ts";

/** A pod that asks for so many CPUs. */
function worker(name: string, cpu: number, phase = "Running", more: Loose = {}): Loose {
  const spec = { containers: [{ name: "main", resources: { requests: { cpu: String(cpu) } } }] };
  const pod = podOf(name, { spec, phase });
  return { uid: `Pod-${name}`, namespace: "default", name, source: "api", phase: "sync", cause: null, pod, ...more };
}

const mapped = (workers: readonly Loose[]) =>
  workers.reduce((map: OrderedMap<Loose>, one) => mapSet(map, one.uid, one), emptyOrderedMap<Loose>());

/** A kubelet with 4 CPUs refuses a pod that asks for 2. */
function refuses(others: readonly Loose[], known: readonly Loose[] = [], drill = new ClusterDrill(refusalsAreDue)) {
  const refused = worker("late", 2, "Pending", { cause: "rejected", verdict: { reason: "OutOfcpu", message: "" } });
  const config = { allocatable: { cpu: "4" } };
  drill.step("kubelet-1", { config, runtime: { pods: emptyOrderedMap() }, workers: mapped(known) });
  return drill.step("kubelet-1", { workers: mapped([...others, refused]) }).violated;
}

test("holds when the other pods request too much, or are still stopping", () => {
  expect(refuses([worker("a", 3)])).toBeNull();
  const ended = worker("a", 3, "Failed", { phase: "terminating", cause: "terminal" });
  expect(refuses([ended], [ended])).toBeNull();
  expect(refuses([ended], [], runs(new ClusterDrill(refusalsAreDue), "runtime-1", containerOf("a")))).toBeNull();
});

test("violated when there is room beside the running pods", () => {
  const said = "kubelet-1 refuses pod default/late for lack of cpu, but all its pods together request 4, and it has 4";
  expect(refuses([worker("a", 2)])).toBe(said);
  expect(refuses([worker("a", 2), worker("done", 3, "Succeeded")])).toBe(said);
  expect(refuses([worker("a", 2), worker("b", 3, "Pending", { cause: "rejected" })])).toBe(said);
});
