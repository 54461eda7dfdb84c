import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose, podOf } from "../cluster/testing.ts";
import { hooksAreAwaited } from "./hooks-are-awaited.ts";
import { containerOf, runs } from "./testing.ts";

const web = (lifecycle: Loose, more: Loose = {}) =>
  podOf("web", {
    node: "node-1",
    spec: { containers: [{ name: "main", image: "web:1", lifecycle }] },
    status: { containerStatuses: [{ name: "main", containerID: "docker://Pod-web-main-0" }] },
    ...more,
  });

/** A pod is deleted, and some seconds later its container gets SIGTERM. */
function stopped(afterSeconds: number, cause = "deleted"): string | null {
  const preStop = { preStop: { sleep: { seconds: 5 } } };
  const deleted = web(preStop, { deleting: true });
  const worker = { pod: deleted, cause, namespace: "default", name: "web" };
  const harness = runs(new ClusterHarness(hooksAreAwaited).put(web(preStop)), "runtime-1", containerOf("web")).put(
    deleted,
  );
  harness.step("kubelet-1", { workers: mapSet(emptyOrderedMap(), "Pod-web", worker) }).after(afterSeconds);
  const request = { kind: "stopContainer", podUid: "Pod-web", containerId: "Pod-web-main-0", graceUs: 1 };
  return harness.send("kubelet-1", "runtime-1", { kind: "criCall", id: "1", request } as never).violated;
}

test("SIGTERM comes after the preStop hook, unless the pod ends for another reason", () => {
  expect(stopped(5)).toBeNull();
  expect(stopped(2, "evicted")).toBeNull();
  expect(stopped(2)).toBe("container main of pod default/web gets SIGTERM while its preStop hook still sleeps");
});

test("a pod is ready after the postStart hook, unless its kubelet has restarted or has no answer to the start", () => {
  const hook = { postStart: { sleep: { seconds: 5 } } };
  const unanswered = () =>
    runs(new ClusterHarness(hooksAreAwaited).put(web(hook, { ready: false })), "runtime-1", containerOf("web"));
  const calls = mapSet(emptyOrderedMap(), "1", { what: "startContainer", about: "main" });
  const message = { kind: "criAnswer", id: "1", result: { kind: "done" }, pod: { containers: [containerOf("web")] } };
  const started = () =>
    unanswered()
      .step("kubelet-1", { calls })
      .step("kubelet-1", {}, { kind: "receive", message } as never);
  expect(unanswered().after(2).put(web(hook)).violated).toBeNull();
  expect(started().after(5).put(web(hook)).violated).toBeNull();
  expect(started().after(1).restart("kubelet-1").after(1).put(web(hook)).violated).toBeNull();
  expect(started().after(2).put(web(hook)).violated).toBe(
    "pod default/web is ready while the postStart hook of container main still sleeps",
  );
});
