import { describe, expect, test } from "vitest";
import type { EndpointSlice, Endpoints, KubeObject } from "../../machinery/kinds/index.ts";
import { withMeta } from "../../machinery/meta.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { endpointsController } from "./index.ts";
import { endpointSliceMirroring } from "./mirroring.ts";

const KEY = "default/web";
const metadata = { name: "web", namespace: "default" };
const selector = { app: "web" };

function service(spec: object): KubeObject {
  return { apiVersion: "v1", kind: "Service", metadata, spec } as KubeObject;
}

function pod(number: number, isReady: boolean, ports: readonly object[] = []): KubeObject {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: `web-${number}`, namespace: "default", labels: selector },
    spec: { containers: [{ name: "main", ports }] },
    status: { podIP: `10.0.0.${number}`, conditions: [{ type: "Ready", status: isReady ? "True" : "False" }] },
  } as KubeObject;
}

function settled(objects: readonly KubeObject[], addressesMax = 1000) {
  const harness = new ControllerHarness(endpointsController, { addressesMax });
  for (const object of objects) harness.api.put(object);
  harness.settle();
  return { harness, endpoints: harness.api.get<Endpoints>("endpoints", KEY) };
}

describe("the Endpoints controller", () => {
  test("groups ports by their addresses, and leaves out pods that are being deleted", () => {
    const ports = [
      { name: "http", port: 80 },
      { name: "metrics", port: 90, targetPort: "metrics" },
    ];
    const { endpoints } = settled([
      service({ selector, ports }),
      pod(1, true, [{ name: "metrics", containerPort: 9090 }]),
      pod(2, false),
      withMeta(pod(3, true), { deletionTimestamp: "2026-01-01T00:00:00Z" }),
    ]);
    const ips = (addresses: readonly { readonly ip: string }[] = []) => addresses.map(({ ip }) => ip);
    expect(
      endpoints!.subsets!.map((one) => [one.ports![0]!.port, ips(one.addresses), ips(one.notReadyAddresses)]),
    ).toEqual([
      [80, ["10.0.0.1"], ["10.0.0.2"]],
      [9090, ["10.0.0.1"], []],
    ]);
  });

  test("keeps ready addresses if there are too many, and says so", () => {
    const { endpoints } = settled([service({ selector, clusterIP: "None" }), pod(1, false), pod(2, true)], 1);
    expect(endpoints!.subsets).toEqual([{ addresses: [expect.objectContaining({ ip: "10.0.0.2" })] }]);
    expect(endpoints!.metadata.annotations).toEqual({ "endpoints.kubernetes.io/over-capacity": "truncated" });
    expect(endpoints!.metadata.labels).toHaveProperty(["service.kubernetes.io/headless"]);
  });

  test("writes none without a selector, and deletes those of a service that is gone", () => {
    expect(settled([service({ ports: [{ port: 80 }] })]).endpoints).toBeNull();
    const { harness, endpoints } = settled([service({ selector, ports: [{ port: 80 }] })]);
    expect(endpoints).not.toBeNull();
    harness.api.remove("services", KEY);
    harness.settle();
    expect(harness.api.list("endpoints")).toEqual([]);
  });
});

test("Endpoints are mirrored by address family, until a label forbids it", () => {
  const harness = new ControllerHarness(endpointSliceMirroring);
  const subsets = [
    { addresses: [{ ip: "192.0.2.1" }], notReadyAddresses: [{ ip: "2001:db8::1" }], ports: [{ port: 80 }] },
  ];
  harness.api.put(service({}));
  harness.api.put({ apiVersion: "v1", kind: "Endpoints", metadata, subsets } as Endpoints);
  harness.settle();
  const slices = harness.api.list<EndpointSlice>("endpointslices");
  expect(Object.fromEntries(slices.map(({ addressType, endpoints }) => [addressType, endpoints]))).toEqual({
    IPv4: [{ addresses: ["192.0.2.1"], conditions: { ready: true } }],
    IPv6: [{ addresses: ["2001:db8::1"], conditions: { ready: false } }],
  });
  harness.api.edit("endpoints", KEY, (one) =>
    withMeta(one, { labels: { "endpointslice.kubernetes.io/skip-mirror": "true" } }),
  );
  harness.settle();
  expect(harness.api.list("endpointslices")).toEqual([]);
});
