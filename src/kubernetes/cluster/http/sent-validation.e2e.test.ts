import { expect, test } from "vitest";
import { TestApi } from "./testing.ts";

const api = new TestApi();
const CORE = "/api/v1/namespaces/default";
const POD_SPEC = { restartPolicy: "Never", containers: [{ name: "main", image: "app:v1" }] };

test.each([
  ['device.driver == "a" && device.capacity["a"].memory.isGreaterThan(quantity("1Gi"))', null],
  ['device.attributes["a"].healthy', null],
  ['cel.bind(a, device.attributes["a"], a.model.startsWith("x") && a.cores > 2)', null],
  ["device.colour", "undefined field 'colour'"],
  ["device.driver", "must evaluate to bool or the unknown type, not string"],
  ["dyn(true)", "must evaluate to bool or the unknown type, not dyn"],
  [`${"device.attributes.all(a, ".repeat(4)}true))))`, "too complex, exceeds cost limit"],
])("the selector %s is compiled, in classes, claims and templates", (expression, error) => {
  const selectors = [{ cel: { expression } }];
  const request = { deviceClassName: "a", selectors };
  const claim = (part: object) => ({ devices: { requests: [{ name: "a", ...part }] } });
  for (const [path, spec] of Object.entries({
    deviceclasses: { selectors },
    "namespaces/default/resourceclaims": claim({ exactly: request }),
    "namespaces/default/resourceclaimtemplates": { spec: claim({ firstAvailable: [{ name: "b", ...request }] }) },
  })) {
    const url = `/apis/resource.k8s.io/v1/${path}?dryRun=All`;
    const { code, body } = api.ask("POST", url, { metadata: { name: "a" }, spec });
    expect([code, body.message]).toEqual(error === null ? [201, undefined] : [422, expect.stringContaining(error)]);
  }
});

test("the options of an eviction can make it a dry run", () => {
  api.ask("POST", `${CORE}/pods`, { metadata: { name: "p" }, spec: POD_SPEC });
  const evict = (deleteOptions: object) => [
    api.ask("POST", `${CORE}/pods/p/eviction`, { metadata: { name: "p" }, deleteOptions }).code,
    api.ask("GET", `${CORE}/pods/p`).code,
  ];
  expect(evict({ dryRun: ["All"] })).toEqual([201, 200]);
  expect(evict({ dryRun: ["Some"] })).toEqual([422, 200]);
  expect(evict({ propagationPolicy: "Later" })).toEqual([422, 200]);
  expect(evict({})).toEqual([201, 404]);
});

test("a deletion cannot have both options for dependents, and gets 202 if it cascades and has to wait", () => {
  const remove = (name: string, options: object) => api.ask("DELETE", `${CORE}/configmaps/${name}`, options).code;
  api.ask("POST", `${CORE}/configmaps`, { metadata: { name: "held", finalizers: ["example.com/a"] } });
  api.ask("POST", `${CORE}/configmaps`, { metadata: { name: "free" } });
  expect(remove("free", { orphanDependents: false, propagationPolicy: "Orphan" })).toBe(422);
  expect(["held", "free"].map((name) => remove(name, { orphanDependents: false }))).toEqual([202, 200]);
  expect(remove("held", {})).toBe(200);
});

test("an update in autoscaling/v1 keeps what only version 2 has fields for", () => {
  const url = (version: string) => `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers`;
  const metric = { name: "load" };
  const describedObject = { kind: "Service", name: "a", apiVersion: "v1" };
  const metrics = [
    { type: "Pods", pods: { metric, target: { type: "AverageValue", averageValue: "2" } } },
    { type: "Object", object: { describedObject, metric, target: { type: "AverageValue", averageValue: "3" } } },
    { type: "External", external: { metric, target: { type: "Value", value: "4" } } },
    { type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } } },
  ];
  const scaleTargetRef = { kind: "Deployment", name: "a", apiVersion: "apps/v1" };
  const spec = { scaleTargetRef, maxReplicas: 3, metrics, behavior: { scaleDown: { selectPolicy: "Min" } } };
  const made = api.ask("POST", url("v2"), { metadata: { name: "a" }, spec }).body;
  const old = api.ask("GET", `${url("v1")}/a`).body;
  expect(old.spec.targetCPUUtilizationPercentage).toBe(50);
  expect(api.ask("PUT", `${url("v1")}/a`, { ...old, spec: { ...old.spec, maxReplicas: 4 } }).code).toBe(200);
  const { body } = api.ask("GET", `${url("v2")}/a`);
  expect([body.spec, body.metadata.annotations]).toEqual([{ ...made.spec, maxReplicas: 4 }, undefined]);
});
