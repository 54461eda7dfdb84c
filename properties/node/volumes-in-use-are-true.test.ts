import { expect, test } from "vitest";
import { KubeletHarness } from "./kubelet/testing.ts";
import { volumesInUseAreTrue } from "./volumes-in-use-are-true.ts";

const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
const harness = () => new KubeletHarness(volumesInUseAreTrue, { volumes }, { awaitsVolumes: true });
const reports = (run: KubeletHarness, ...volumesInUse: string[]) =>
  run.call({ verb: "patch", resource: "nodes", patch: { status: { volumesInUse } } }).violated;

test("a volume is in use until its pod has terminated", () => {
  expect(reports(harness().worker({ phase: "terminating" }), "default/data")).toBeNull();
  expect(reports(harness().worker({ phase: "terminating" }))).toBe(
    "kubelet-1 reports the volume of claim default/data as unused, although a pod may still use it",
  );
  expect(reports(harness().worker({ phase: "terminated" }))).toBeNull();
  expect(reports(harness().worker({ phase: "terminated" }), "default/data")).toMatch(/although no pod uses it/);
});

test("no volume is released while containers without a pod run", () => {
  const orphaned = () =>
    new KubeletHarness(volumesInUseAreTrue, null, { awaitsVolumes: true })
      .node({ status: { volumesInUse: ["default/data"] } })
      .runs();
  expect(reports(orphaned(), "default/data")).toBeNull();
  expect(reports(orphaned())).toMatch(/as unused/);
});

test("a change is reported in the next round", () => {
  const listing = (...volumesInUse: string[]) => harness().node({ status: { volumesInUse } }).tick(1, 10);
  expect(listing("default/data").tick(1).violated).toBeNull();
  expect(listing().violated).toBeNull();
  expect(listing().tick(1).violated).toBe("kubelet-1 does not report whether claim default/data is in use");
});

test("no volume is in use in a cluster that attaches none", () => {
  expect(reports(new KubeletHarness(volumesInUseAreTrue, { volumes }), "default/data")).toMatch(/nothing is attached$/);
});
