import { describe, expect, test } from "vitest";
import type { Service } from "../../machinery/kinds/index.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { serviceLb } from "./index.ts";

const FINALIZER = "service.kubernetes.io/load-balancer-cleanup";

function harness(spec: Partial<Service["spec"]>) {
  const made = new ControllerHarness(serviceLb);
  made.api.put({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "web", namespace: "default" },
    spec: { type: "LoadBalancer", clusterIP: "10.96.0.9", ports: [{ port: 80 }], ...spec },
    status: { loadBalancer: {} },
  } as Service);
  made.deliver();
  made.start();
  made.settle();
  return made;
}

const of = (made: ReturnType<typeof harness>) => made.api.get<Service>("services", "default/web");
const finalizers = (made: ReturnType<typeof harness>) => of(made)?.metadata.finalizers ?? [];

describe("load balancers", () => {
  test("a service of this type gets an address, and a finalizer until the address is released", () => {
    const made = harness({});
    expect(of(made)!.status).toEqual({ loadBalancer: { ingress: [{ ip: "198.18.0.9", ipMode: "VIP" }] } });
    expect(finalizers(made)).toEqual([FINALIZER]);
  });

  test("other types and classes get none", () => {
    for (const spec of [{ type: "NodePort" }, { loadBalancerClass: "own" }] as Partial<Service["spec"]>[]) {
      const made = harness(spec);
      expect(of(made)!.status).toEqual({ loadBalancer: {} });
      expect(finalizers(made)).toEqual([]);
    }
  });

  test("when the type changes or the service is deleted, the address is removed before the finalizer", () => {
    for (const change of [
      { spec: { type: "ClusterIP" } },
      { metadata: { deletionTimestamp: "2026-01-01T00:00:09Z" } },
    ]) {
      const made = harness({});
      made.api.edit<Service>("services", "default/web", (old) => ({
        ...old,
        metadata: { ...old.metadata, ...change.metadata },
        spec: { ...old.spec, ...change.spec } as Service["spec"],
      }));
      made.settle();
      expect(finalizers(made)).toEqual([]);
      expect(JSON.stringify(of(made)?.status ?? {})).not.toContain("198.18");
    }
  });
});
