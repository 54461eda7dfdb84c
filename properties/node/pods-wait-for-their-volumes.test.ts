import { expect, test } from "vitest";
import { ATTACHMENTS, NO_ATTACHER } from "../../models/machinery/attachments.ts";
import type { Loose } from "../cluster/testing.ts";
import { KubeletHarness } from "./kubelet/testing.ts";
import { podsWaitForTheirVolumes } from "./pods-wait-for-their-volumes.ts";

function starts(attachment: Loose, volumesInUse = ["default/data"], attacher = "csi"): string | null {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  const claim = { metadata: { namespace: "default", name: "data" }, spec: { volumeName: "disk" } };
  const spec = { attacher, nodeName: "node-1", source: { persistentVolumeName: "disk" } };
  return new KubeletHarness(podsWaitForTheirVolumes, { volumes }, { awaitsVolumes: true })
    .node({ status: { volumesInUse } })
    .answered({ resource: "persistentvolumeclaims" }, 1, claim)
    .answered({ resource: ATTACHMENTS }, 2, { spec, status: { attached: true }, ...attachment })
    .ask("runPodSandbox", {}).violated;
}

test("a volume must be attached, and stay so", () => {
  expect(starts({})).toBeNull();
  expect(starts({ status: {} })).toBe("kubelet-1 starts pod default/web without the volume of claim default/data");
  expect(starts({ metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } })).not.toBeNull();
});

test("the node must list a volume that a driver attaches", () => {
  expect(starts({}, [])).not.toBeNull();
  expect(starts({}, [], NO_ATTACHER)).toBeNull();
});
