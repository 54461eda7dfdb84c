import { expect, test } from "vitest";
import { ClusterHarness, objectOf } from "../cluster/testing.ts";
import { claimedVolumesStay } from "./claimed-volumes-stay.ts";

const claim = (volumeName?: string) =>
  objectOf("PersistentVolumeClaim", "data", { spec: volumeName === undefined ? {} : { volumeName } });
const volume = (phase: string) =>
  objectOf("PersistentVolume", "v", {
    spec: { claimRef: { namespace: "default", name: "data", uid: "PersistentVolumeClaim-data" } },
    status: { phase },
  });
const harness = (volumeName?: string) =>
  new ClusterHarness(claimedVolumesStay).put(claim(volumeName)).put(volume("Bound"));

test("violated when a volume is released while its claim exists", () => {
  const message = "volume v is released, but its claim data still exists";
  expect(harness("v").put(volume("Released")).violated).toBe(message);
  expect(harness().put(volume("Released")).violated).toBe(message);
});

test("holds when the claim is gone, or has another volume", () => {
  expect(harness("v").remove(claim()).put(volume("Released")).violated).toBeNull();
  expect(harness("w").put(volume("Released")).violated).toBeNull();
});
