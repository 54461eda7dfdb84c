import { expect, test } from "vitest";
import { LOAD_BALANCER_FINALIZER } from "../../models/machinery/well-known.ts";
import { objectOf } from "../cluster/testing.ts";
import { TermStory } from "../workloads/lifecycle/testing.ts";
import { idleAllocatorsAreDone } from "./idle-allocators-are-done.ts";
import { node } from "./testing.ts";

test("a node has a block", () => {
  const story = () => new TermStory(idleAllocatorsAreDone, "node-ipam");
  expect(story().put(node("node-1", "10.244.1.0/24")).violated).toBeNull();
  expect(story().put(objectOf("Node", "node-1")).violated).toMatch("plans no work, but node node-1 has no block");
});

test("a service of type LoadBalancer has the finalizer and an address", () => {
  const violationOf = (finalizers: readonly string[], ingress: readonly object[]) => {
    const fields = { metadata: { finalizers }, spec: { type: "LoadBalancer" }, status: { loadBalancer: { ingress } } };
    return new TermStory(idleAllocatorsAreDone, "service-lb-controller").put(objectOf("Service", "web", fields))
      .violated;
  };
  expect(violationOf([LOAD_BALANCER_FINALIZER], [{ ip: "198.18.0.1" }])).toBeNull();
  expect(violationOf([LOAD_BALANCER_FINALIZER], [])).toMatch("service default/web has no load balancer");
  expect(violationOf([], [])).toMatch("service default/web lacks the finalizer");
});
