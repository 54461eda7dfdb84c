import { expect, test } from "vitest";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { servicesGetWhatTheyNeed } from "./services-get-what-they-need.ts";
import { service } from "./testing.ts";

const harness = () => new ClusterHarness(servicesGetWhatTheyNeed);
const exposed = (nodePort: number, more: Loose = {}) =>
  service("web", { type: "NodePort", ports: [{ name: "p", port: 80, nodePort }], ...more });
const request = (verb: string, object: Loose): Loose => ({
  verb,
  resource: "services",
  namespace: "default",
  name: "web",
  object,
});

test("a service has what its type needs", () => {
  const local = { type: "LoadBalancer", externalTrafficPolicy: "Local" };
  expect(harness().put(exposed(30_100, { ...local, healthCheckNodePort: 30_101 })).violated).toBeNull();
  expect(harness().put(exposed(30_100, local)).violated).toMatch("has no health check port");
  expect(harness().put(exposed(0)).violated).toMatch("lacks a node port");
});

test("a node port only changes on request", () => {
  expect(harness().put(exposed(30_100)).put(exposed(30_200)).violated).toMatch("changes the node port 30100 to 30200");
  const asked = harness().put(exposed(30_100));
  asked.call("kubectl", request("update", exposed(30_200)));
  expect(asked.put(exposed(30_200)).violated).toBeNull();
});

test("a new service gets what it asks for, and else nothing of the static band", () => {
  const ranged = () => harness().write("/registry/ranges/serviceips", '{"range":"10.96.0.0/24"}');
  expect(ranged().put(service("web", { clusterIP: "10.96.0.17" })).violated).toBeNull();
  expect(ranged().put(service("web", { clusterIP: "10.96.0.16" })).violated).toMatch("of the static band");
  const asked = ranged();
  const id = asked.call("kubectl", request("create", exposed(30_100)));
  expect(asked.put(exposed(30_100)).violated).toBeNull();
  expect(asked.done(id, exposed(30_200)).violated).toMatch("is created without 30100");
});
