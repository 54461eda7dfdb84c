import { expect, test } from "vitest";
import type { Pod, ResourceQuota } from "../../machinery/kinds/index.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { resourceQuota } from "./index.ts";

const pod = (name: string, phase = "Running", rest: object = {}): Pod =>
  ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default" },
    spec: { containers: [{ name: "c", resources: { requests: { cpu: "250m", memory: "512Mi" } } }], ...rest },
    status: { phase },
  }) as Pod;

function harness(hard: object, spec: object = {}) {
  const made = new ControllerHarness(resourceQuota);
  for (const one of [pod("a"), pod("b"), pod("done", "Succeeded")]) made.api.put(one);
  made.api.put({
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: { name: "team", namespace: "default" },
    spec: { hard, ...spec },
  } as ResourceQuota);
  made.settle();
  return made;
}
const used = (d: ReturnType<typeof harness>) =>
  d.api.get<ResourceQuota>("resourcequotas", "default/team")!.status?.used;

test("counts what is in use, and nothing of pods that have ended", () => {
  const hard = { "requests.cpu": "2", "requests.memory": "4Gi", pods: "5", "count/pods": "9", configmaps: "1" };
  const d = harness(hard);
  expect(used(d)).toEqual({
    "requests.cpu": "500m",
    "requests.memory": "1Gi",
    pods: "2",
    "count/pods": "3",
    configmaps: "0",
  });
  expect(d.api.get<ResourceQuota>("resourcequotas", "default/team")!.status?.hard).toEqual(hard);
});

test("counts only pods in its scope", () => {
  expect(used(harness({ pods: "5" }, { scopes: ["BestEffort"] }))).toEqual({ pods: "0" });
});

test("counts again when a pod ends or is deleted, and every five minutes", () => {
  const d = harness({ pods: "5" });
  d.api.put(pod("c"));
  d.settle();
  expect(used(d)).toEqual({ pods: "2" });
  d.advance(300_000_000);
  d.settle();
  expect(used(d)).toEqual({ pods: "3" });
  d.api.put(pod("a", "Failed"));
  d.api.remove("pods", "default/b");
  d.settle();
  expect(used(d)).toEqual({ pods: "1" });
});
