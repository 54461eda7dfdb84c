import { expect, test } from "vitest";
import { attachmentOf } from "../../models/machinery/attachments.ts";
import { ClusterHarness, objectOf } from "../cluster/testing.ts";
import { disksHaveOneNode } from "./disks-have-one-node.ts";

const attached = (node: string, isAttached = true) => ({
  ...attachmentOf("disk", node, "csi.example.com"),
  status: { attached: isAttached },
});
const harness = (mode = "ReadWriteOnce") =>
  new ClusterHarness(disksHaveOneNode)
    .put(objectOf("PersistentVolume", "disk", { spec: { accessModes: [mode] } }))
    .put(attached("a"));

test("holds when a disk moves, or may have several nodes", () => {
  expect(harness().put(attached("b", false)).remove(attached("a")).put(attached("b")).violated).toBeNull();
  expect(harness("ReadWriteMany").put(attached("b")).violated).toBeNull();
});

test("violated by a second node", () => {
  expect(harness().put(attached("b")).violated).toBe("disk disk is attached to b, and still to a");
});
