import { describe, expect, test } from "vitest";
import type { Node, Pod, PodPhase } from "../../machinery/kinds/index.ts";
import { withMeta } from "../../machinery/meta.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { node } from "../testing/objects.ts";
import { type PodGcConfig, podGc } from "./index.ts";

const SECOND = 1_000_000;
const pod = (name: string, nodeName: string, phase: PodPhase = "Running"): Pod => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, namespace: "default" },
  spec: { containers: [], ...(nodeName === "" ? {} : { nodeName }) },
  status: { phase },
});

function harness(config: Partial<PodGcConfig>, ...objects: readonly (Pod | Node)[]) {
  const made = new ControllerHarness(podGc, config);
  for (const object of objects) made.api.put(object);
  made.deliver();
  made.start();
  made.settle();
  return made;
}
function pass(d: ReturnType<typeof harness>, seconds: number): void {
  for (let i = 0; i < seconds / 20; i++) {
    d.advance(20 * SECOND);
    d.settle();
  }
}
const names = (d: ReturnType<typeof harness>) => d.api.list("pods").map(({ metadata }) => metadata.name);

describe("pod garbage collector", () => {
  test("pods of a deleted node are set to Failed and deleted after the quarantine", () => {
    const d = harness({}, node("one"), pod("a", "one"), pod("b", "two"));
    pass(d, 20);
    expect(names(d)).toEqual(["a", "b"]);
    pass(d, 20);
    expect(names(d)).toEqual(["a"]);
    const fail = d.requests.find(({ verb }) => verb === "patch");
    expect(fail).toMatchObject({
      patch: { status: { phase: "Failed", conditions: [{ type: "DisruptionTarget", reason: "DeletionByPodGC" }] } },
    });
    expect(d.requests.at(-1)).toMatchObject({ verb: "delete", options: { gracePeriodSeconds: 0 } });
  });

  test("a node that only the cache lacks keeps its pods", () => {
    const d = harness({}, pod("a", "one"));
    d.api.put(node("one"));
    d.deliver = () => {};
    pass(d, 80);
    expect(names(d)).toEqual(["a"]);
  });

  test("the oldest finished pods beyond the threshold are deleted", () => {
    const old = (name: string, second: number, phase: PodPhase) =>
      withMeta(pod(name, "one", phase), { creationTimestamp: `2026-01-01T00:00:0${second}Z` });
    const d = harness(
      { terminatedThreshold: 1 },
      node("one"),
      old("a", 3, "Succeeded"),
      old("b", 1, "Failed"),
      old("c", 2, "Succeeded"),
      pod("d", "one"),
    );
    expect(names(d)).toEqual(["a", "d"]);
  });

  test("finished pods that are being deleted count towards the threshold", () => {
    const held = { creationTimestamp: "2027-01-01T00:00:00Z", deletionTimestamp: "2027-01-01T00:00:00Z" };
    const newer = withMeta(pod("b", "one", "Failed"), { ...held, finalizers: ["example.com/hold"] });
    expect(names(harness({ terminatedThreshold: 1 }, node("one"), pod("a", "one", "Failed"), newer))).toEqual(["b"]);
  });

  test("an unbound pod that is being deleted is removed", () => {
    const d = harness(
      {},
      withMeta(pod("a", "", "Pending"), { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: [] }),
      pod("b", "", "Pending"),
    );
    expect(names(d)).toEqual(["b"]);
  });

  test("terminating pods on a node that is out of service are removed", () => {
    const tainted = {
      ...node("one"),
      spec: { taints: [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" as const }] },
    };
    const d = harness(
      {},
      tainted,
      withMeta(pod("a", "one"), { deletionTimestamp: "2026-01-01T00:00:00Z" }),
      pod("b", "one"),
    );
    expect(names(d)).toEqual(["b"]);
  });
});
