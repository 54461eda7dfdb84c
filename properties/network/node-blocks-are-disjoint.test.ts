import { describe, expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { nodeBlocksAreDisjoint } from "./node-blocks-are-disjoint.ts";
import { node } from "./testing.ts";

describe("blocks of nodes", () => {
  test("hold if each node has its own", () => {
    const run = new ClusterHarness(nodeBlocksAreDisjoint).put(node("a", "10.244.0.0/24")).put(node("b"));
    expect(run.put(node("b", "10.244.1.0/24")).violated).toBeNull();
    expect(run.remove(node("a")).put(node("c", "10.244.0.0/24")).violated).toBeNull();
  });

  test("are violated if two are equal, or one contains the other", () => {
    const run = () => new ClusterHarness(nodeBlocksAreDisjoint).put(node("a", "10.244.0.0/24"));
    expect(run().put(node("b", "10.244.0.0/24")).violated).toMatch(/nodes a .* and b .* overlap/);
    expect(run().put(node("b", "10.244.0.0/16")).violated).toMatch(/overlap/);
  });
});
