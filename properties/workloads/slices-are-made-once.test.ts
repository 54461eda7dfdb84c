import { expect, test } from "vitest";
import { SERVICE_NAME_LABEL, SLICE_MANAGED_BY_LABEL } from "../../models/machinery/well-known.ts";
import { MIRRORING_MANAGER } from "../cluster/mirrored-rows.ts";
import { ClusterHarness, type Loose, objectOf, withMeta } from "../cluster/testing.ts";
import { slicesAreMadeOnce } from "./slices-are-made-once.ts";
import { ManagerStory } from "./testing.ts";

const service = objectOf("Service", "web", {});
const slice = (name: string, address: string, owner: Loose = service): Loose =>
  objectOf("EndpointSlice", name, {
    metadata: { ownerReferences: [{ kind: "Service", name: "web", uid: owner.metadata.uid, controller: true }] },
    addressType: "IPv4",
    ports: [{ port: 80 }],
    endpoints: [{ addresses: [address] }],
  });
const story = () => {
  const run = new ManagerStory(new ClusterHarness(slicesAreMadeOnce).put(service));
  run.asks(slice("a", "10.0.0.1"), "endpointslices").harness.put(slice("a", "10.0.0.1"));
  return run;
};

test("holds for another address, another service, and while the answer has not arrived", () => {
  expect(story().told().asks(slice("b", "10.0.0.2"), "endpointslices").violated).toBeNull();
  const other = slice("b", "10.0.0.1", objectOf("Service", "web", { metadata: { uid: "later" } }));
  expect(story().told().asks(other, "endpointslices").violated).toBeNull();
  expect(story().asks(slice("b", "10.0.0.1"), "endpointslices").violated).toBeNull();
});

test("violated by a second slice with the same address", () => {
  expect(story().told().asks(slice("b", "10.0.0.1"), "endpointslices").violated).toBe(
    "controller-manager-1 creates an EndpointSlice with 10.0.0.1, which is in default/a already, and that one is its own",
  );
});

test("holds for another pod that has got the same address", () => {
  const endpoints = [{ addresses: ["10.0.0.1"], targetRef: { kind: "Pod", name: "new" } }];
  const reused = { ...slice("b", "10.0.0.1"), endpoints };
  expect(story().told().asks(reused, "endpointslices").violated).toBeNull();
});

test("holds if a write of which the manager was not told has added the endpoint", () => {
  const run = story().told();
  const changed = slice("a", "10.0.0.2");
  run.harness.put({ ...changed, metadata: { ...changed.metadata, generation: 2 } });
  expect(run.asks(slice("b", "10.0.0.2"), "endpointslices").violated).toBeNull();
});

test("a mirrored slice is forgotten only if the manager has seen that its Endpoints are not to be mirrored", () => {
  const labels = { [SERVICE_NAME_LABEL]: "web", [SLICE_MANAGED_BY_LABEL]: MIRRORING_MANAGER };
  const [first, second] = ["a", "b"].map((name) => withMeta(slice(name, "10.0.0.1"), { labels }));
  const plain = { ...service, spec: {} };
  const violatedAfter = (between: Loose) => {
    const run = new ManagerStory(new ClusterHarness(slicesAreMadeOnce));
    run.sees("services", plain).sees("endpoints", objectOf("Endpoints", "web"));
    run.asks(first, "endpointslices").harness.put(first);
    return run.told().sees("services", between).sees("services", plain).asks(second, "endpointslices").violated;
  };
  expect(violatedAfter({ ...plain, spec: { selector: { app: "web" } } })).toBeNull();
  expect(violatedAfter({ ...plain })).toMatch(/is in default\/a already/);
});
