import { expect, test } from "vitest";
import { loadIsSpread } from "./load-is-spread.ts";
import { flow, rule } from "./testing.ts";
import { kernelOf, proxyHarness, receiving } from "./view-testing.ts";

/** A client begins 40 flows, one each second. */
function violationOf(affinityUs: number, endpointOf: (i: number) => string) {
  const rules = [rule(["10.0.0.1", "10.0.0.2"], { affinityUs })];
  const harness = proxyHarness(loadIsSpread, kernelOf(rules));
  for (let i = 0; i < 40; i++) {
    const tuple = { ...flow(null).tuple, sourcePort: i };
    const input = receiving({ kind: "netPacket", packet: { tuple, step: "data" } }, i * 1e6);
    harness.step("proxy-1", { kernel: kernelOf(rules, { ...flow(endpointOf(i)), tuple }) }, input);
  }
  return harness.violated;
}

test("only session affinity keeps a client at one endpoint, and only within its timeout", () => {
  expect(violationOf(0, (i) => (i % 20 === 0 ? "10.0.0.2" : "10.0.0.1"))).toBeNull();
  expect(violationOf(2e6, () => "10.0.0.1")).toBeNull();
  expect(violationOf(0, () => "10.0.0.1")).toMatch("sends 30 new flows in a row from 10.0.1.1 to 10.0.0.1:8080");
  expect(violationOf(0.5e6, () => "10.0.0.1")).not.toBeNull();
});
