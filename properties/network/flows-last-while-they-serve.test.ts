import { expect, test } from "vitest";
import type { Flow } from "../../models/proxy/types.ts";
import { flowsLastWhileTheyServe } from "./flows-last-while-they-serve.ts";
import { flow, rule } from "./testing.ts";
import { kernelOf, proxyHarness } from "./view-testing.ts";

const DATAGRAMS = flow("10.0.0.1");
const harness = (one: Flow) => proxyHarness(flowsLastWhileTheyServe, kernelOf([rule(["10.0.0.1"])], one));
const violationOf = (one: Flow, serving: string, isKept: boolean) =>
  harness(one).step("proxy-1", {
    syncs: 2,
    kernel: kernelOf([rule([], { serving: [serving] })], ...(isKept ? [one] : [])),
  }).violated;

test("datagrams stay with an endpoint exactly while it serves at that port", () => {
  expect(violationOf(DATAGRAMS, "10.0.0.1:8080", true)).toBeNull();
  expect(violationOf(DATAGRAMS, "10.0.0.1:8080", false)).toMatch("clears the working flow");
  expect(violationOf(DATAGRAMS, "10.0.0.1:9090", false)).toBeNull();
  expect(violationOf(DATAGRAMS, "10.0.0.1:9090", true)).toMatch("keeps the stale flow");
});

test("a connection stays", () => {
  const connection: Flow = { ...DATAGRAMS, tuple: { ...DATAGRAMS.tuple, protocol: "TCP" } };
  expect(violationOf(connection, "10.0.0.2:8080", true)).toBeNull();
  expect(violationOf(connection, "10.0.0.2:8080", false)).toMatch("clears the working flow");
});

test("the tables outlive the proxy, but not its host", () => {
  expect(harness(DATAGRAMS).restart("proxy-1").violated).toBeNull();
  expect(harness(DATAGRAMS).restart("proxy-1", { kernel: kernelOf([]) }).violated).toMatch("when it starts");
  const kernel = { ...kernelOf([], DATAGRAMS), hostBoots: 2 };
  expect(harness(DATAGRAMS).restart("proxy-1", { kernel }).violated).toMatch("from before the restart of its host");
});
