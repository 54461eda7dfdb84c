import { expect, test } from "vitest";
import { SERVICE_NAME_LABEL, SKIP_MIRROR_LABEL, SLICE_MANAGED_BY_LABEL } from "../../models/machinery/well-known.ts";
import { type Loose, objectOf, ownedBy, withMeta } from "../cluster/testing.ts";
import { TermStory } from "../workloads/lifecycle/testing.ts";
import { mirroredSlicesMatchTheView } from "./mirrored-slices-match-the-view.ts";

const ports = [{ port: 80 }];
const service = objectOf("Service", "web", { spec: {} });
const endpoints = objectOf("Endpoints", "web", {
  apiVersion: "v1",
  subsets: [{ addresses: [{ ip: "192.0.2.1" }], ports }],
});
const labels = { [SERVICE_NAME_LABEL]: "web", [SLICE_MANAGED_BY_LABEL]: "endpointslicemirroring-controller.k8s.io" };
const slice = (more: Loose = {}) =>
  withMeta(
    objectOf("EndpointSlice", "web-1", {
      addressType: "IPv4",
      endpoints: [{ addresses: ["192.0.2.1"] }],
      ports,
      ...more,
    }),
    { labels, ...ownedBy(endpoints) },
  );
const story = (...objects: readonly Loose[]) =>
  new TermStory(mirroredSlicesMatchTheView, "endpointslice-mirroring").putTogether(service, ...objects);

test("a written slice has the addresses, family and labels of its Endpoints", () => {
  const creates = (one: Loose, source = endpoints) => story(source).asks("create", one).violated;
  expect(creates(slice())).toBeNull();
  expect(creates(slice({ ports: [{ port: 81 }] }))).toMatch(/surplus address "192.0.2.1 81\/TCP ready"$/);
  expect(creates(slice({ addressType: "IPv6" }))).toMatch(/not IPv6$/);
  expect(creates(slice(), withMeta(endpoints, { labels: { tier: "a" } }))).toMatch(
    'labels.tier: expected "a", got nothing',
  );
  expect(creates(slice(), withMeta(endpoints, { labels: { [SKIP_MIRROR_LABEL]: "true" } }))).toMatch(
    /not to be mirrored$/,
  );
});

test("a missing slice is created, and a surplus one deleted", () => {
  expect(story(endpoints, slice()).after(5).violated).toBeNull();
  expect(story(endpoints).after(5).violated).toMatch(/^has not completed the mirror of default\/web/);
  expect(story(slice()).after(5).violated).toMatch(/which mirrors nothing/);
});

test("addresses without ports need a slice of their own, unless a port has exactly those addresses", () => {
  const beside = (ip: string) => ({ ...endpoints, subsets: [...endpoints.subsets, { addresses: [{ ip }] }] });
  expect(story(beside("192.0.2.1"), slice()).after(5).violated).toBeNull();
  expect(story(beside("192.0.2.2"), slice()).after(5).violated).toMatch(/lacks the address "192.0.2.2 ready"/);
});
