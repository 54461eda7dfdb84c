import { expect, test } from "vitest";
import { getRequest } from "../../models/machinery/client/requests.ts";
import { objectResponse } from "../../models/machinery/status.ts";
import { ClusterHarness, type Loose, podOf, withMeta } from "../cluster/testing.ts";
import { versionsAreTrue } from "./versions-are-true.ts";

const told = (pod: Loose, version: number, type = "MODIFIED") =>
  ({
    kind: "apiWatchEvents",
    watchId: "w1",
    sequence: 0,
    events: [{ type, object: withMeta(pod, { resourceVersion: String(version) }) }],
  }) as Loose;
const harness = () =>
  new ClusterHarness(versionsAreTrue)
    .put(podOf("a"))
    .put(podOf("a", { phase: "Failed" }))
    .remove(podOf("a"));

test("holds for old versions, and for deleted objects", () => {
  const run = harness().send("api-1", "kubelet-1", told(podOf("a"), 2));
  run.send("api-1", "kubelet-1", told(podOf("a", { phase: "Failed" }), 3));
  expect(run.send("api-1", "kubelet-1", told(podOf("a", { phase: "Failed" }), 4, "DELETED")).violated).toBeNull();
});

test("violated by a version that belongs to another state, or does not exist", () => {
  expect(harness().send("api-1", "kubelet-1", told(podOf("a"), 3)).violated).toBe(
    'api-1 returns pods default/a at version 3, which is not what was stored at that version, in status.phase: expected "Failed", got "Running"',
  );
  expect(harness().send("api-1", "kubelet-1", told(podOf("a"), 9)).violated).toMatch(
    /but nothing was written to it at that version/,
  );
  expect(harness().send("api-1", "kubelet-1", told(podOf("b"), 2)).violated).toMatch(
    /but nothing was written to it at that version/,
  );
});

test("the answer to a get is judged too", () => {
  const answered = (resourceVersion: string) => {
    const run = harness();
    const id = run.call("kubectl", getRequest("pods", "default", "a"));
    return run.answer(id, objectResponse(withMeta(podOf("a"), { resourceVersion }))).violated;
  };
  expect(answered("2")).toBeNull();
  expect(answered("3")).toMatch("which is not what was stored at that version");
});

test("a custom resource may differ from its stored form only in another version, or after its definition changed", () => {
  const proxy = { apiVersion: "a.example/v1", kind: "Proxy", metadata: { name: "a", namespace: "default", uid: "u" } };
  const violated = (generation: number, changes: Loose) => {
    const definition = { kind: "CustomResourceDefinition", metadata: { name: "proxys.a.example", generation } };
    const run = new ClusterHarness(versionsAreTrue);
    run.write("/registry/a.example/proxys/default/a", JSON.stringify(proxy));
    run.put({ apiVersion: "apiextensions.k8s.io/v1", ...definition } as Loose);
    return run.send("api-1", "kubelet-1", told({ ...proxy, ...changes }, 2)).violated;
  };
  expect(violated(1, {})).toBeNull();
  expect(violated(1, { apiVersion: "a.example/v2" })).toBeNull();
  expect(violated(2, { spec: { port: 80 } })).toBeNull();
  expect(violated(1, { spec: { port: 80 } })).toMatch("which is not what was stored");
});
