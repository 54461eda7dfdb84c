import { expect, test } from "vitest";
import { BIND_COMPLETED_ANNOTATION } from "../../models/machinery/well-known.ts";
import { ClusterHarness, objectOf } from "../cluster/testing.ts";
import { volumeHasOneClaim } from "./volume-has-one-claim.ts";

const metadata = { annotations: { [BIND_COMPLETED_ANNOTATION]: "yes" } };
const claim = (name: string, volumeName?: string) =>
  objectOf("PersistentVolumeClaim", name, volumeName === undefined ? { spec: {} } : { metadata, spec: { volumeName } });
const volume = (uid?: string) =>
  objectOf("PersistentVolume", "v", { spec: uid === undefined ? {} : { claimRef: { name: "c", uid } } });
const harness = () => new ClusterHarness(volumeHasOneClaim).put(volume()).put(claim("a")).put(claim("b"));

test("holds if the volume is released between two claims", () => {
  const run = harness().put(volume("a")).put(claim("a", "v")).remove(claim("a")).put(volume()).put(volume("b"));
  expect(run.put(claim("b", "v")).violated).toBeNull();
});

test("holds if a second claim only asks for the volume", () => {
  const asking = objectOf("PersistentVolumeClaim", "b", { spec: { volumeName: "v" } });
  expect(harness().put(volume("a")).put(claim("a", "v")).put(asking).violated).toBeNull();
});

test("violated by a second claim", () => {
  const run = harness().put(volume("a")).put(claim("a", "v")).put(claim("b", "v"));
  expect(run.violated).toBe("the claims default/a and default/b are both bound to volume v");
});

test("violated by a volume that is given away without being released", () => {
  expect(harness().put(volume("a")).put(volume("b")).violated).toBe(
    "volume v goes from claim a to claim b without being released",
  );
});
