import { describe, expect, test } from "vitest";
import { mapSet, orderedMapFrom } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { nothingIsLeaked } from "./nothing-is-leaked.ts";
import { node, PROCESSES, service } from "./testing.ts";

describe("nothing is leaked", () => {
  const range = (data: string) => ({
    apiVersion: "v1",
    kind: "RangeAllocation",
    metadata: { name: "serviceips" },
    range: "x",
    data,
  });
  const withRange = (run: ClusterHarness, data: string): ClusterHarness => {
    const member = run.process("m1").state as Loose;
    const { application } = member.raft;
    const keys = mapSet(application.keys, "/registry/ranges/serviceips", [
      { value: JSON.stringify(range(data)), version: 1 },
    ]);
    return run.step("m1", {
      raft: { ...member.raft, application: { ...application, revision: application.revision + 1, keys } },
    });
  };
  const managed = (run: ClusterHarness, state: Loose, settings: Loose = {}): ClusterHarness =>
    run.step("controller-manager-1", {
      phase: "leading",
      config: { settings: { "node-ipam": settings } },
      slots: [{ name: "node-ipam", started: true, state }],
    });
  const harness = () => new ClusterHarness(nothingIsLeaked, PROCESSES).put(service("web"));

  test("pending while more or fewer addresses are marked than services have", () => {
    expect(withRange(harness(), "Ag==").pending).toBeNull();
    expect(withRange(harness(), "Bg==").pending).toBe("serviceips: 2 are marked as taken, but services have 1");
    expect(harness().pending, "there are no ranges").toBeNull();
  });

  test("pending while a deleted node has a block, or a node has none", () => {
    const none = { reserved: orderedMapFrom([]), known: orderedMapFrom([]) };
    expect(managed(harness(), none).pending).toBeNull();
    expect(managed(harness(), { ...none, reserved: orderedMapFrom([["a", "10.244.0.0/24"]]) }).pending).toMatch(
      /reserved for node a/,
    );
    const known = orderedMapFrom([["a", { uid: "", blocks: ["10.244.0.0/24"] }]]);
    expect(managed(harness(), { ...none, known }).pending).toMatch(/marked as taken by node a, which is gone/);
    expect(managed(harness().put(node("a")), { ...none, known }).pending).toBe("node a has no block");
  });

  test("exempts a node without a block only while nodes and services use the whole range", () => {
    const none = { reserved: orderedMapFrom([]), known: orderedMapFrom([]) };
    const run = (serviceCIDR = "") =>
      managed(harness(), none, { clusterCIDR: "10.244.0.0/28", nodeMaskSize: 29, serviceCIDR })
        .put(node("a", "10.244.0.8/29"))
        .put(node("late"));
    for (const full of [run().put(node("b", "10.244.0.0/29")), run("10.244.0.4/30")]) {
      expect(full.pending).toBeNull();
      expect(full.exemptions).toEqual([{ object: "Node late", reason: "all blocks of pod addresses are in use" }]);
    }
    for (const free of [run(), run("10.96.0.0/12").put(node("b", "10.245.0.0/29"))]) {
      expect(free.pending).toBe("node late has no block");
      expect(free.exemptions).toEqual([]);
    }
  });
});
