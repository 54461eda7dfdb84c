import { expect, test } from "vitest";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { withMeta } from "../../machinery/meta.ts";
import { ATTRIBUTES_CLASSES } from "../../machinery/well-known.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { attributesClassProtection } from "./index.ts";

test("a class gets its finalizer, and keeps it until it is being deleted and no claim names it", () => {
  const d = new ControllerHarness(attributesClassProtection);
  const settled = () => {
    for (let round = 0; round < 3; round++) {
      d.deliver();
      d.settle();
    }
    return d.api.list(ATTRIBUTES_CLASSES)[0];
  };
  d.api.put({ apiVersion: "storage.k8s.io/v1", kind: "VolumeAttributesClass", metadata: { name: "fast" } });
  expect(settled()?.metadata.finalizers).toEqual(["kubernetes.io/vac-protection"]);
  d.api.put({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data", namespace: "default" },
    spec: { volumeAttributesClassName: "fast" },
  } as KubeObject);
  d.api.put(withMeta(settled()!, { deletionTimestamp: "2026-01-01T00:00:00Z" }));
  expect(settled()?.metadata.finalizers).toEqual(["kubernetes.io/vac-protection"]);
  d.api.remove("persistentvolumeclaims", "default/data");
  expect(settled()?.metadata.finalizers ?? []).toEqual([]);
});
