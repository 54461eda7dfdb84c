import { expect, test } from "vitest";
import { ENDPOINTS_MANAGED_BY_LABEL, OVER_CAPACITY_ANNOTATION } from "../../models/machinery/well-known.ts";
import { type Loose, objectOf, podOf, withMeta } from "../cluster/testing.ts";
import { TermStory } from "../workloads/lifecycle/testing.ts";
import { endpointsMatchTheView } from "./endpoints-match-the-view.ts";

const ports = [{ port: 80 }];
const service = objectOf("Service", "web", { spec: { selector: { app: "web" }, ports } });
const pod = (name: string, podIP: string, ready: boolean) => podOf(name, { ready, status: { podIP } });
const READY = pod("a", "10.0.0.1", true);
const UNREADY = pod("b", "10.0.0.2", false);

function addressOf({ metadata: { name, namespace, uid }, spec, status }: Loose): Loose {
  return { ip: status.podIP, nodeName: spec.nodeName, targetRef: { kind: "Pod", namespace, name, uid } };
}

function endpoints(ready: readonly Loose[], unready: readonly Loose[] = [], annotations = {}): Loose {
  const subsets = [{ addresses: ready.map(addressOf), notReadyAddresses: unready.map(addressOf), ports }];
  const labels = { [ENDPOINTS_MANAGED_BY_LABEL]: "endpoint-controller" };
  return withMeta(objectOf("Endpoints", "web", { apiVersion: "v1", subsets }), { labels, annotations });
}

const story = (settings = {}) =>
  new TermStory(endpointsMatchTheView, "endpoints", settings).put(service, READY, UNREADY);

test("written Endpoints have each pod, as ready as it is", () => {
  const creates = (written: Loose) => story().asks("create", written).violated;
  expect(creates(endpoints([READY], [UNREADY]))).toBeNull();
  expect(creates(endpoints([READY]))).toMatch(/lacks the address "10.0.0.2 /);
  expect(creates(endpoints([READY, UNREADY]))).toMatch(/surplus address "10.0.0.2 /);
});

test("truncated Endpoints say so, and keep ready pods", () => {
  const creates = (written: Loose) => story({ addressesMax: 1 }).asks("create", written).violated;
  const truncated = { [OVER_CAPACITY_ANNOTATION]: "truncated" };
  expect(creates(endpoints([READY], [], truncated))).toBeNull();
  expect(creates(endpoints([READY]))).toMatch(/not marked as truncated$/);
  expect(creates(endpoints([], [UNREADY], truncated))).toMatch(/leaves out a ready pod/);
});

test("a change of a pod must be written, but an update by somebody else may stay", () => {
  const edited = () => story().put(endpoints([])).after(5);
  expect(story().after(5).violated).toMatch(/which is missing/);
  expect(edited().violated).toBeNull();
  expect(edited().remove(UNREADY).after(5).violated).toMatch(/^has not written the Endpoints object default\/web/);
});
