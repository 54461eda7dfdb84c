import { describe, expect, test } from "vitest";
import { sampleArbitrary } from "../../../engine/harness/suite/fast-check.ts";
import { validate } from "../../../engine/harness/suite/schema.ts";
import { formatDiagnostics, readManifests } from "../../cluster/manifests/index.ts";
import { NetworkScenarioSchema } from "../../cluster/scenario/network.ts";
import { objectsStoredBy } from "../../cluster/scenario/operations.ts";
import { networkScenario, networkScenarioWith } from "./arbitrary.ts";
import { simplerNetworks } from "./simplify.ts";
import { networkSuite } from "./suite.ts";

const profile = networkSuite.profiles["quick"]!;
const scenarios = Array.from({ length: 120 }, (_, index) => sampleArbitrary(networkScenario(profile), 1, index));
const text = JSON.stringify(scenarios);

describe("a generated scenario", () => {
  test("fits its schema, and has no errors", () => {
    for (const scenario of scenarios) {
      const checked = validate(NetworkScenarioSchema, JSON.parse(JSON.stringify(scenario)));
      expect(checked).toEqual({ kind: "fits", value: scenario });
      expect(networkSuite.contradiction(scenario)).toBeNull();
    }
  });

  test("has valid services", () => {
    for (const { system, workload } of scenarios) {
      const applied = workload.flatMap(objectsStoredBy);
      for (const object of [...system.objects, ...applied].filter(({ kind }) => kind === "Service")) {
        const { flaws: errors } = readManifests([{ path: "generated", text: JSON.stringify(object) }]);
        expect(formatDiagnostics(errors)).toEqual([]);
      }
    }
  });

  test.each([
    '"type":"NodePort"',
    '"type":"LoadBalancer"',
    '"clusterIP":"None"',
    '"sessionAffinity":"ClientIP"',
    '"internalTrafficPolicy":"Local"',
    '"externalTrafficPolicy":"Local"',
    '"publishNotReadyAddresses":true',
    '"trafficDistribution":"PreferSameZone"',
    '"externalIPs"',
    '"loadBalancerSourceRanges"',
    '"protocol":"UDP"',
    '"target":{"kind":"node"}',
    '"kind":"lookup"',
    '"nodeMaskSize":29',
  ])("sometimes has %s", (piece) => expect(text).toContain(piece));

  test("has few plans that never end", () => {
    for (const { system } of scenarios)
      for (const plans of [system.traffic.onNodes, system.traffic.outside])
        expect(plans.filter(({ times }) => times === 0).length).toBeLessThanOrEqual(1);
  });
});

test("clients send requests to the services of the user's own manifests", () => {
  const template = { metadata: { labels: { app: "a" } }, spec: { containers: [{ name: "main", image: "a:v1" }] } };
  const selector = { matchLabels: { app: "a" } };
  const given = [
    { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "a" }, spec: { replicas: 2, selector, template } },
    { apiVersion: "v1", kind: "Service", metadata: { name: "b" }, spec: { ports: [{ port: 53, protocol: "UDP" }] } },
  ];
  for (let index = 0; index < 10; index++) {
    const scenario = sampleArbitrary(networkScenario(profile, given), 1, index);
    expect(scenario.system.traffic.onNodes).toMatchObject([{ target: { name: "b" }, protocol: "UDP", port: 53 }]);
    expect(scenario.system.objects.filter(({ kind }) => kind === "Service")).toHaveLength(1);
    expect(networkSuite.contradiction(scenario)).toBeNull();
  }
});

test("simpler scenarios are valid, keep their network, and have fewer clients", () => {
  const plan = (name: string) => ({ name, target: { kind: "service", name: "web" }, port: 80 });
  const scenario = networkScenarioWith({
    system: { masters: 1, nodes: 2, traffic: { onNodes: [plan("a"), plan("b")] }, proxy: { minSyncMs: 2000 } },
    faults: [{ kind: "kill", target: "proxy-2", downMs: 1 }],
    phases: { chaosMs: 10 },
  });
  const simpler = [...simplerNetworks(scenario)];
  const clients = simpler.slice(0, 3).map(({ system }) => system.traffic.onNodes.map(({ name }) => name));
  expect(clients).toEqual([[], ["b"], ["a"]]);
  const one = simpler.find(({ system }) => system.nodes === 1)!;
  expect(one.faults).toEqual([]);
  expect(one.system.proxy.minSyncMs).toBe(2000);
  expect(simpler.at(-1)!.system.proxy.minSyncMs).toBe(1000);
  for (const each of simpler) expect(networkSuite.contradiction(each)).toBeNull();
});
