import { expect, test } from "vitest";
import type { Flow, PortRule } from "../../models/proxy/types.ts";
import type { Loose } from "../cluster/testing.ts";
import { packetsFollowTheRules } from "./packets-follow-the-rules.ts";
import { flow, rule } from "./testing.ts";
import { kernelOf, proxyDrill, receiving } from "./view-testing.ts";

const BALANCED = rule(["10.0.0.1"], { loadBalancerIPs: ["198.18.0.1"], externalLocal: true });

/** A datagram for the load balancer is sent to an address, refused, or dropped. */
function judged(own: PortRule, source: string, outcome: string, ...known: readonly Flow[]) {
  const tuple = { ...flow(null, "198.18.0.1").tuple, source };
  const isSent = outcome !== "refused" && outcome !== "dropped";
  const kernel = kernelOf([own], ...(isSent ? [{ ...flow(outcome), tuple }] : []));
  const drill = proxyDrill(packetsFollowTheRules, kernelOf([own], ...known));
  drill.step("proxy-1", { kernel }, receiving({ kind: "netPacket", packet: { tuple, step: "data" } }));
  if (isSent) drill.send("proxy-1", "runtime-1", { kind: "netDeliver", address: outcome, port: 8080 } as Loose);
  if (outcome === "refused") drill.send("proxy-1", "client-1", { kind: "netReply", outcome } as Loose);
  return drill.step("proxy-1", {}).violated;
}

test("the external policy Local applies only to clients outside", () => {
  expect(judged(BALANCED, "10.0.1.1", "10.0.0.1")).toBeNull();
  expect(judged(BALANCED, "10.0.1.1", "dropped")).toMatch("a right node sends it to 10.0.0.1:8080 at runtime-1");
  expect(judged(BALANCED, "203.0.113.7", "dropped")).toBeNull();
  expect(judged(BALANCED, "203.0.113.7", "10.0.0.1")).toMatch("a right node drops it");
});

test("a packet is refused without any endpoint, and dropped if its source is not allowed", () => {
  const empty = { ...BALANCED, cluster: [], hasAny: false };
  expect(judged(empty, "10.0.1.1", "refused")).toBeNull();
  expect(judged(empty, "10.0.1.1", "dropped")).toMatch("a right node answers refused");
  expect(judged({ ...BALANCED, sourceRanges: ["192.0.2.0/24"] }, "10.0.1.1", "10.0.0.1")).toMatch("drops it");
});

test("a flow keeps its endpoint", () => {
  const known = flow("10.0.0.2", "198.18.0.1");
  expect(judged(BALANCED, "10.0.1.1", "10.0.0.2", known)).toBeNull();
  expect(judged(BALANCED, "10.0.1.1", "10.0.0.1", known)).toMatch("a right node sends it to 10.0.0.2:8080");
});
