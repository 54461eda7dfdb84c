import { describe, expect, test } from "vitest";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { servicesAnswer } from "./services-answer.ts";
import { node, PROCESSES, service, slice } from "./testing.ts";

describe("a service with a ready endpoint", () => {
  const plan = {
    name: "web",
    target: { kind: "service", namespace: "default", name: "web" },
    protocol: "UDP",
    port: 80,
    times: 0,
  };
  const result = (number: number, outcome: string, uid = "Pod-10.0.0.1") => ({
    number,
    plan: "web",
    outcome,
    tuple: { protocol: "UDP", sourcePort: 7 },
    pod: outcome === "answered" ? uid : "",
  });
  const harness = (...results: readonly Loose[]) =>
    new ClusterHarness(servicesAnswer, PROCESSES)
      .put(node("node-1", "10.0.0.0/24"))
      .put(service("web"))
      .put(slice(["10.0.0.1", "ready"]))
      .step("client-1", { config: { plans: [plan], networks: [{ id: "proxy-1" }] }, results });

  test("holds if its endpoints answered the last three requests", () => {
    const good = [1, 2, 3, 4].map((number) => result(number, number === 1 ? "timedOut" : "answered"));
    expect(harness(...good).pending).toBeNull();
    expect(harness().put(slice(["10.0.0.1", "leaving"])).pending, "no ready endpoint").toBeNull();
  });

  test("holds if an old connection keeps its endpoint", () => {
    const old = (number: number) => ({
      ...result(number, "answered", "gone"),
      tuple: { protocol: "TCP", sourcePort: 7 },
    });
    expect(harness(old(1), old(2), old(3), old(4)).pending).toBeNull();
  });

  test("holds if datagrams to a headless service keep their pod", () => {
    const old = [1, 2, 3, 4].map((number) => result(number, "answered", "gone"));
    expect(harness(...old).pending).toMatch(/which is not an endpoint/);
    const headless = service("web", { clusterIP: "None" });
    expect(harness(...old).put(headless).pending).toBeNull();
    const anew = { ...result(5, "answered", "gone"), tuple: { protocol: "UDP", sourcePort: 8 } };
    expect(harness(...old, anew).put(headless).pending).toMatch(/request 5 of web was answered by pod gone/);
  });

  test("exempts a service whose endpoint has no route", () => {
    expect(harness().put(node("node-1", "10.0.7.0/24")).pending).toBeNull();
    expect(harness().remove(node("node-1")).pending).toBeNull();
    expect(harness().remove(node("node-1")).exemptions).toHaveLength(1);
    expect(harness().exemptions).toEqual([]);
  });

  test("exempts a service while it publishes a pod that is not ready", () => {
    const published = () => harness(result(1, "refused")).put(service("web", { publishNotReadyAddresses: true }));
    const unready = slice(["10.0.0.1", "ready"]);
    unready.endpoints[0].conditions.serving = false;
    expect(published().put(unready).pending).toBeNull();
    expect(published().put(unready).exemptions).toEqual([
      { object: "Service default/web", reason: "a service publishes a pod that is not ready" },
    ]);
    expect(published().pending).toMatch(/ended as refused/);
    expect(harness(result(1, "refused")).put(unready).pending).toMatch(/ended as refused/);
  });

  test("holds if the load balancer does not allow all sources", () => {
    const by = (spec: Loose) => {
      const status = { loadBalancer: { ingress: [{ ip: "198.18.0.9" }] } };
      const target = { kind: "address", address: "198.18.0.9" };
      return harness()
        .put({ ...service("web", { ports: [{ port: 80, protocol: "UDP" }], type: "LoadBalancer", ...spec }), status })
        .step("client-1", { config: { plans: [{ ...plan, target }], networks: [{ id: "proxy-1" }] } }).pending;
    };
    expect(by({})).toBe("client-1: web has only 0 results");
    expect(by({ loadBalancerSourceRanges: ["192.0.2.0/24"] })).toBeNull();
  });

  test("holds for a client whose proxy is down", () => {
    expect(harness().crash("proxy-1").pending).toBeNull();
  });

  test("is pending otherwise", () => {
    expect(harness().pending).toBe("client-1: web has only 0 results");
    expect(harness(result(1, "answered"), result(2, "timedOut")).pending).toMatch(
      /request 2 of web .* ended as timedOut/,
    );
    expect(harness(result(1, "answered", "stranger")).pending).toMatch(/by pod stranger, which is not an endpoint/);
  });
});
