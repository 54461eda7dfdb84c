import { expect, test } from "vitest";
import type { Flow, PortRule } from "../../models/proxy/types.ts";
import type { Loose } from "../cluster/testing.ts";
import { packetsFollowTheRules } from "./packets-follow-the-rules.ts";
import { flow, rule } from "./testing.ts";
import { kernelOf, proxyHarness, receiving } from "./view-testing.ts";

const BALANCED = rule(["10.0.0.1"], { loadBalancerIPs: ["198.18.0.1"], externalLocal: true });

/** A datagram for the load balancer is sent to an address, refused, or dropped. */
function violationOf(own: PortRule, source: string, outcome: string, ...known: readonly Flow[]) {
  const tuple = { ...flow(null, "198.18.0.1").tuple, source };
  const isSent = outcome !== "refused" && outcome !== "dropped";
  const kernel = kernelOf([own], ...(isSent ? [{ ...flow(outcome), tuple }] : []));
  const harness = proxyHarness(packetsFollowTheRules, kernelOf([own], ...known));
  harness.step("proxy-1", { kernel }, receiving({ kind: "netPacket", packet: { tuple, step: "data" } }));
  if (isSent) harness.send("proxy-1", "runtime-1", { kind: "netDeliver", address: outcome, port: 8080 } as Loose);
  if (outcome === "refused") harness.send("proxy-1", "client-1", { kind: "netReply", outcome } as Loose);
  return harness.step("proxy-1", {}).violated;
}

test("the external policy Local applies only to clients outside", () => {
  expect(violationOf(BALANCED, "10.0.1.1", "10.0.0.1")).toBeNull();
  expect(violationOf(BALANCED, "10.0.1.1", "dropped")).toMatch("a right node sends it to 10.0.0.1:8080 at runtime-1");
  expect(violationOf(BALANCED, "203.0.113.7", "dropped")).toBeNull();
  expect(violationOf(BALANCED, "203.0.113.7", "10.0.0.1")).toMatch("a right node drops it");
});

test("a packet is refused without any endpoint, and dropped if its source is not allowed", () => {
  const empty = { ...BALANCED, cluster: [], hasAny: false };
  expect(violationOf(empty, "10.0.1.1", "refused")).toBeNull();
  expect(violationOf(empty, "10.0.1.1", "dropped")).toMatch("a right node answers refused");
  expect(violationOf({ ...BALANCED, sourceRanges: ["192.0.2.0/24"] }, "10.0.1.1", "10.0.0.1")).toMatch("drops it");
});

test("a flow keeps its endpoint", () => {
  const known = flow("10.0.0.2", "198.18.0.1");
  expect(violationOf(BALANCED, "10.0.1.1", "10.0.0.2", known)).toBeNull();
  expect(violationOf(BALANCED, "10.0.1.1", "10.0.0.1", known)).toMatch("a right node sends it to 10.0.0.2:8080");
});
