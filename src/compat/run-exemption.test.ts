import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet, type OrderedMap } from "../../models/kernel/index.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import { livenessExemption } from "./run-exemption.ts";

/** Clusters with these objects, as an API server has them. */
function excuse(objects: Readonly<Record<string, readonly object[]>>): string | null {
  const caches = Object.entries(objects).map(([resource, list]) => ({
    resource,
    objects: list.reduce(
      (map: OrderedMap<KubeObject>, object) => mapSet(map, (object as KubeObject).metadata.name, object as KubeObject),
      emptyOrderedMap<KubeObject>(),
    ),
  }));
  const state = { kind: "apiServer", reflector: { phase: "ready", revision: 1 }, caches };
  return livenessExemption([{ status: "up", config: { kind: "apiServer" }, state }] as never);
}

const node = (name: string) => ({
  metadata: { name, labels: { "kubernetes.io/hostname": name } },
  status: { allocatable: { cpu: "4", memory: "8Gi", pods: 110 } },
});
const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "gate" } } };
const gate = (name: string, more: object) => ({
  metadata: { name, namespace: "default", labels: { app: "gate" } },
  spec: {
    containers: [{ name: "gate" }],
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
    ...more,
  },
});

test("a pod that must be kept apart from others needs a node of its own", () => {
  const pods = [gate("a", { nodeName: "one" }), gate("b", {})];
  expect(excuse({ pods, nodes: [node("one")] })).toBe("a pod fits on no node: default/b");
  expect(excuse({ pods, nodes: [node("one"), node("two")] })).toBeNull();
});
