/** The properties of the controllers that are disabled by default. */
import { describe, expect, test } from "vitest";
import {
  ENDPOINTS_MANAGED_BY_LABEL,
  LEADER_ANNOTATION,
  SERVICE_NAME_LABEL,
  SKIP_MIRROR_LABEL,
  SLICE_MANAGED_BY_LABEL,
} from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { ClusterHarness, type Loose, objectOf, podOf, withMeta } from "../cluster/testing.ts";
import { endpointsAreMirrored } from "./endpoints-are-mirrored.ts";
import { endpointsObjectsFollowPods } from "./endpoints-objects-follow-pods.ts";
import { replicationControllersConverge } from "./replication-controllers-converge.ts";

/** What is pending when the manager runs these controllers and the store has these objects. */
function pendingOf(property: ClusterProperty, controllers: readonly string[], ...objects: readonly Loose[]) {
  const run = new ClusterHarness(property, ["m1", "m2", "controller-manager-1"]);
  const manager = run.process("controller-manager-1");
  manager.config = { ...manager.config, controllers } as Loose;
  for (const object of objects) run.put(object);
  return run.pending;
}

const IP = "10.0.0.1";
const ADDRESSES = [{ ip: IP, targetRef: { name: "a" } }];
const READY = { addresses: ADDRESSES, ports: [{ port: 80 }] };
const NOT_READY = { notReadyAddresses: ADDRESSES, ports: [{ port: 80 }] };
const endpoints = (...subsets: readonly Loose[]) => objectOf("Endpoints", "web", { subsets });

describe("endpoints-are-mirrored", () => {
  const READY = { addresses: [{ ip: IP }], ports: [{ port: 80 }] };
  const NOT_READY = { notReadyAddresses: READY.addresses, ports: READY.ports };
  const service = (spec: Loose = {}) => objectOf("Service", "web", { spec });
  const slice = (port: number, ready = true, name = "web", manager = "endpointslicemirroring-controller.k8s.io") =>
    objectOf("EndpointSlice", "s", {
      metadata: { labels: { [SERVICE_NAME_LABEL]: name, [SLICE_MANAGED_BY_LABEL]: manager } },
      endpoints: [{ addresses: [IP], conditions: { ready } }],
      ports: [{ port }],
    });
  const pending = (...objects: readonly Loose[]) =>
    pendingOf(endpointsAreMirrored, ["endpointslice-mirroring"], ...objects);

  test("the slices have the addresses, ports and readiness of the Endpoints", () => {
    expect(pending(service(), endpoints(READY), slice(80))).toBeNull();
    expect(pending(service(), endpoints(NOT_READY), slice(80, false))).toBeNull();
    expect(pending(service(), endpoints(READY), slice(81))).toBe(
      "the Endpoints default/web have [10.0.0.1 80/TCP ready], but their slices [10.0.0.1 81/TCP ready]",
    );
    expect(pending(service(), endpoints(NOT_READY), slice(80))).toMatch(/have \[10.0.0.1 80\/TCP unready\]/);
    expect(pending(service(), endpoints(READY), slice(80, true, "other"))).toMatch(/their slices \[\]$/);
    expect(pending(service(), slice(80))).toMatch(/have \[\], but/);
  });

  test("an address that several subsets repeat is mirrored once, and is not ready if one of them says so", () => {
    expect(pending(service(), endpoints(READY, READY), slice(80))).toBeNull();
    expect(pending(service(), endpoints(READY, NOT_READY), slice(80, false))).toBeNull();
    expect(pending(service(), endpoints(READY, NOT_READY), slice(80))).not.toBeNull();
  });

  test("Endpoints that are being deleted may lack a slice, but have no wrong one", () => {
    const going = withMeta(endpoints(READY), { deletionTimestamp: "2026-01-01T00:00:00Z" });
    expect(pending(service(), going)).toBeNull();
    expect(pending(service(), going, slice(81))).toMatch(/their slices \[10.0.0.1 81\/TCP ready\]/);
  });

  test("a slice that a user manages does not count", () => {
    const own = slice(80, true, "web", "staff");
    expect(pending(service(), own)).toBeNull();
    expect(pending(service(), endpoints(READY), own)).toMatch(/their slices \[\]$/);
  });

  test("Endpoints that opt out, or that serve as a lock, have no slices", () => {
    const skipping = (value: string) => withMeta(endpoints(READY), { labels: { [SKIP_MIRROR_LABEL]: value } });
    expect(pending(service(), skipping("true"))).toBeNull();
    expect(pending(service(), skipping("true"), slice(80))).toMatch(/have \[\], but/);
    expect(pending(service(), skipping("false"))).toMatch(/their slices \[\]$/);
    expect(pending(service(), withMeta(endpoints(READY), { annotations: { [LEADER_ANNOTATION]: "{}" } }))).toBeNull();
  });

  test("nothing is demanded of a service with a selector or an external name, or without the controller", () => {
    expect(pending(service({ selector: { app: "web" } }), endpoints(READY))).toBeNull();
    expect(pending(service({ type: "ExternalName" }), endpoints(READY))).toBeNull();
    expect(pendingOf(endpointsAreMirrored, [], service(), endpoints(READY))).toBeNull();
  });
});

describe("endpoints-objects-follow-pods", () => {
  const service = (spec: Loose = {}) => objectOf("Service", "web", { spec: { selector: { app: "web" }, ...spec } });
  const pod = (more: Loose = {}) => podOf("a", { ...more, status: { podIP: IP } });
  const pending = (...objects: readonly Loose[]) => pendingOf(endpointsObjectsFollowPods, ["endpoints"], ...objects);
  const MISSING = "service default/web has no endpoint for pod a at 10.0.0.1";

  test("a service has Endpoints, if the controller runs", () => {
    expect(pending(service(), endpoints())).toBeNull();
    expect(pending(service())).toBe("service default/web has no Endpoints");
    expect(pendingOf(endpointsObjectsFollowPods, [], service())).toBeNull();
  });

  test("they list each pod as ready as it is, in any number of subsets", () => {
    expect(pending(service(), pod(), endpoints(READY, { ...READY, ports: [{ port: 81 }] }))).toBeNull();
    expect(pending(service(), pod({ ready: false }), endpoints(NOT_READY))).toBeNull();
    expect(pending(service(), pod(), endpoints())).toBe(MISSING);
    expect(pending(service(), pod(), endpoints(NOT_READY))).toMatch(/lists pod a as not ready, but it is$/);
  });

  test("a pod that is being deleted is listed only if the service publishes unready addresses", () => {
    const leaving = pod({ deleting: true });
    expect(pending(service(), leaving, endpoints())).toBeNull();
    expect(pending(service(), leaving, endpoints(NOT_READY))).toMatch(/which is not one of its pods$/);
    expect(pending(service({ publishNotReadyAddresses: true }), leaving, endpoints())).toBe(MISSING);
  });

  test("a pod is listed only if it has a port of the service", () => {
    const named = pod({ spec: { containers: [{ name: "main", ports: [{ name: "http" }] }] } });
    const targeting = (targetPort: string | number) => service({ ports: [{ targetPort }] });
    expect(pending(targeting("dns"), named, endpoints())).toBeNull();
    expect(pending(targeting("http"), named, endpoints())).toBe(MISSING);
    expect(pending(targeting(53), named, endpoints())).toBe(MISSING);
  });

  test("only the Endpoints of the controller go with their service", () => {
    const managed = withMeta(endpoints(), { labels: { [ENDPOINTS_MANAGED_BY_LABEL]: "endpoint-controller" } });
    expect(pending(managed)).toBe("service default/web is gone, but still has Endpoints");
    expect(pending(managed, service())).toBeNull();
    expect(pending(endpoints())).toBeNull();
  });
});

describe("replication-controllers-converge", () => {
  const controller = (replicas: number, readyReplicas = replicas) =>
    objectOf("ReplicationController", "web", {
      spec: { replicas, selector: { app: "web" }, template: { spec: { containers: [] } } },
      status: { replicas, readyReplicas, observedGeneration: 1 },
    });
  const owned = (more: Loose = {}) => podOf("a", { owner: controller(1), node: "node-1", ...more });
  const pending = (...objects: readonly Loose[]) =>
    pendingOf(replicationControllersConverge, ["replicationcontroller"], ...objects);

  test("it has its ready pods and a true status, if the controller runs", () => {
    expect(pending(controller(1), owned())).toBeNull();
    expect(pending(controller(1))).toBe("ReplicationController default/web has 0 of 1 pods, 0 of them ready");
    expect(pending(controller(1), owned({ ready: false }))).toMatch(/has 1 of 1 pods, 0 of them ready/);
    expect(pending(controller(1, 0), owned())).toMatch(/says 1 replicas, 0 ready/);
    expect(pending(withMeta(controller(1), { generation: 2 }), owned())).toMatch(/is about generation 1, but 2/);
    expect(pendingOf(replicationControllersConverge, [], controller(1))).toBeNull();
  });

  test("it adopts the active pods of its namespace that it selects and that have no controller", () => {
    const beside = (more: Loose) => pending(controller(0), podOf("a", more));
    expect(beside({})).toBe("ReplicationController default/web has not adopted pod default/a");
    expect(beside({ labels: { app: "db" } })).toBeNull();
    expect(beside({ phase: "Failed" })).toBeNull();
    expect(beside({ metadata: { namespace: "other" } })).toBeNull();
    expect(beside({ owner: objectOf("ReplicaSet", "web") })).toBeNull();
  });

  test("it releases a pod that it no longer selects", () => {
    expect(pending(controller(1), owned({ labels: { app: "web", tier: "1" } }))).toBeNull();
    expect(pending(controller(1), owned({ labels: { app: "db" } }))).toMatch(/has not released pod default\/a$/);
  });
});
