import { expect, test } from "vitest";
import { LOAD_BALANCER_FINALIZER } from "../../models/machinery/well-known.ts";
import { ClusterHarness, type Loose, withMeta } from "../cluster/testing.ts";
import { loadBalancersFollowServices } from "./load-balancers-follow-services.ts";
import { service } from "./testing.ts";

const pending = (object: Loose) => new ClusterHarness(loadBalancersFollowServices).put(object).pending;
const held = (spec: Loose) => withMeta(service("web", spec), { finalizers: [LOAD_BALANCER_FINALIZER] });
const BALANCED = { type: "LoadBalancer" };

test("exactly the services that want a load balancer have one", () => {
  expect(pending({ ...held(BALANCED), status: { loadBalancer: { ingress: [{ ip: "198.18.0.9" }] } } })).toBeNull();
  expect(pending(held(BALANCED))).toMatch("has no load balancer");
  expect(pending(service("web", BALANCED))).toMatch("lacks the finalizer");
  expect(pending(service("web", { ...BALANCED, loadBalancerClass: "other" }))).toBeNull();
  expect(pending(held({}))).toMatch("still has the finalizer");
});
