import { describe, expect, test } from "vitest";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { describeNewObject, describeObjectChanges, objectLabel } from "./objects.ts";

const pod = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "web-1", namespace: "default", resourceVersion: "7" },
  spec: { containers: [{ name: "main", image: "app:v1" }] },
  status: { phase: "Pending", conditions: [{ type: "Ready", status: "False", reason: "ContainersNotReady" }] },
};

function changed(parts: object, before: object = pod): readonly string[] {
  return describeObjectChanges(before as KubeObject, { ...before, ...parts } as unknown as KubeObject);
}

describe("a change of an object", () => {
  test("shows the name of the field, and the phase first", () => {
    const conditions = [{ type: "Ready", status: "True", lastTransitionTime: "2026-01-01T00:00:00Z" }];
    expect(changed({ status: { phase: "Running", conditions } })).toEqual([
      "phase Pending → Running",
      "Ready False → True",
    ]);
    expect(changed({ spec: { containers: [{ name: "main", image: "app:v2" }] } })).toEqual([
      "main.image app:v1 → app:v2",
    ]);
  });

  test("is empty if only versions and times differ", () => {
    expect(changed({ metadata: { ...pod.metadata, resourceVersion: "8", generation: 2 } })).toEqual([]);
  });

  test("shows a deletion with its grace period", () => {
    const deletion = { deletionTimestamp: "2026-01-01T00:00:30Z", deletionGracePeriodSeconds: 30 };
    expect(changed({ metadata: { ...pod.metadata, ...deletion } })).toEqual(["marked for deletion in 30 s"]);
  });

  test("shows when containers end, wait and restart", () => {
    const statusWith = (state: object, restartCount: number) => ({
      status: { ...pod.status, containerStatuses: [{ name: "main", state, restartCount, ready: false }] },
    });
    const running = { ...pod, ...statusWith({ running: {} }, 0) };
    expect(changed(statusWith({ terminated: { exitCode: 137 } }, 0), running)).toEqual([
      "main ended with exit code 137",
    ]);
    expect(changed(statusWith({ waiting: { reason: "CrashLoopBackOff" } }, 1), running)).toEqual([
      "main restarted (1)",
      "main waits (CrashLoopBackOff)",
    ]);
  });

  test("does not show the values of a Secret", () => {
    const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "keys" }, data: { password: "aHVudGVyMg==" } };
    expect(changed({ data: { password: "bW9yZQ==", token: "eA==" } }, secret).join()).not.toMatch(
      /aHVudGVyMg|bW9yZQ|eA==/,
    );
  });
});

test("a new object is shown with its owner and its replicas", () => {
  const owner = { apiVersion: "apps/v1", kind: "Deployment", name: "web", uid: "u", controller: true };
  const set = {
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    metadata: { name: "web-1", namespace: "shop", ownerReferences: [owner] },
    spec: { replicas: 3 },
  };
  expect(objectLabel(set)).toBe("ReplicaSet shop/web-1");
  expect(describeNewObject(set)).toBe(": owned by Deployment web, replicas 3");
});
