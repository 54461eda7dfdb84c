import { expect, test } from "vitest";
import { updateRequest } from "../../models/machinery/client/requests.ts";
import { ClusterHarness, objectOf, withMeta } from "../cluster/testing.ts";
import { statusApartFromSpec } from "./status-apart-from-spec.ts";

const web = (replicas: number, ready: number) =>
  objectOf("Deployment", "web", { spec: { replicas }, status: { replicas: ready } });

/** An update of the object or its status that turns 1 and 1 into this. */
function after(subresource: string, replicas: number, ready: number): string | null {
  const run = new ClusterHarness(statusApartFromSpec).put(web(1, 1));
  const object = web(replicas, ready);
  const id = run.call("kubectl", {
    verb: "update",
    resource: "deployments",
    namespace: "default",
    name: "web",
    subresource,
    object: withMeta(object, { resourceVersion: "2" }),
  });
  return run.put(object).done(id, object).violated;
}

test("holds when each write changes its own part", () => {
  expect(after("", 2, 1)).toBeNull();
  expect(after("status", 1, 2)).toBeNull();
});

test("violated when a write changes the other part", () => {
  expect(after("", 2, 2)).toBe("update of deployments default/web by kubectl has changed its status");
  expect(after("status", 2, 2)).toBe("update of the status of deployments default/web by kubectl has changed its spec");
});

const service = (type: string, status: object) => objectOf("Service", "web", { spec: { type }, status });

test("a Service that gets another type loses the address of its load balancer, and nothing else", () => {
  const conditions = [{ type: "Ready", status: "True" }];
  const violated = (type: string, status: object) => {
    const run = new ClusterHarness(statusApartFromSpec).put(
      service("LoadBalancer", { conditions, loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } }),
    );
    const object = service(type, status);
    const id = run.call("kubectl", updateRequest(withMeta(object, { resourceVersion: "2" })));
    return run.put(object).done(id, object).violated;
  };
  const changed = "update of services default/web by kubectl has changed its status";
  expect(violated("NodePort", { conditions, loadBalancer: {} })).toBeNull();
  expect(violated("LoadBalancer", { conditions, loadBalancer: {} })).toBe(changed);
  expect(violated("NodePort", { loadBalancer: {} })).toBe(changed);
});

test("violated when a Service that gets another type keeps its address, whichever request wrote it", () => {
  const status = { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } };
  const run = new ClusterHarness(statusApartFromSpec).put(service("LoadBalancer", status));
  expect(run.put(service("NodePort", status)).violated).toBe(
    "service default/web is no longer a LoadBalancer, but has kept its address",
  );
});

const target = { resource: "deployments", namespace: "default", name: "web" };
const patch = { ...target, verb: "patch", subresource: "", type: "merge", patch: { status: { replicas: 2 } } };

test("violated when a patch of the object sets its status", () => {
  const run = new ClusterHarness(statusApartFromSpec).put(web(1, 1));
  const id = run.call("kubectl", patch);
  expect(run.put(web(1, 2)).done(id, web(1, 2)).violated).toBe(
    "patch of deployments default/web by kubectl has changed its status",
  );
});

test("holds when a patch without effect is answered with the version that a controller has written", () => {
  const earlier = new ClusterHarness(statusApartFromSpec).put(web(1, 1)).put(web(1, 2));
  expect(earlier.done(earlier.call("kubectl", patch), web(1, 2)).violated).toBeNull();

  const meanwhile = new ClusterHarness(statusApartFromSpec).put(web(1, 1));
  const id = meanwhile.call("kubectl", patch);
  meanwhile.call("controller-manager-1", { ...target, verb: "update", subresource: "status", object: web(1, 2) });
  expect(meanwhile.put(web(1, 2)).done(id, web(1, 2)).violated).toBeNull();
});
