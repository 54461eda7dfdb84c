import { expect, test } from "vitest";
import { attachmentOf, NO_ATTACHER } from "../../models/machinery/attachments.ts";
import { ClusterHarness, type Loose, objectOf, podOf, withMeta } from "../cluster/testing.ts";
import { TermStory } from "../workloads/lifecycle/testing.ts";
import { disksStayWhileUsed } from "./disks-stay-while-used.ts";
import { containerOf, runs } from "./testing.ts";

const node = (ready: string, taints: Loose = []) =>
  objectOf("Node", "node-1", { spec: { taints }, status: { conditions: [{ type: "Ready", status: ready }] } });
const pod = podOf("db", {
  node: "node-1",
  spec: { volumes: [{ name: "d", persistentVolumeClaim: { claimName: "data" } }] },
});
const attachment = withMeta(attachmentOf("disk", "node-1", "csi.example.com"), { uid: "attachment" });
const going = { ...attachment, metadata: { ...attachment.metadata, deletionTimestamp: "2026-01-01T00:01:00Z" } };
const claimRef = { namespace: "default", name: "data" };
const harness = (own: Loose = node("True")) => {
  const one = new ClusterHarness(disksStayWhileUsed)
    .put(own)
    .put(objectOf("PersistentVolume", "disk", { spec: { claimRef } }))
    .put(pod)
    .put(attachment);
  return runs(one, "runtime-1", containerOf("db")).after(60);
};

test("holds when the containers have ended, or nobody can ask the node", () => {
  expect(runs(harness(), "runtime-1").put(going).violated).toBeNull();
  expect(harness(node("Unknown")).put(going).violated).toBeNull();
  const taint = { key: "node.kubernetes.io/out-of-service", effect: "NoExecute" };
  expect(harness(node("True", [taint])).put(going).violated).toBeNull();
});

test("violated while a container runs, even if its pod is gone", () => {
  const expected = "the disk of claim default/data is detached from node-1, where pod db uses it";
  expect(harness().put(going).violated).toBe(expected);
  expect(harness().remove(pod).remove(attachment).violated).toBe(expected);
});

test("holds when a container starts only after the controller has asked for the node", () => {
  const detaches = (startsFirst: boolean) => {
    const story = new TermStory(disksStayWhileUsed, "persistentvolume-attach-detach");
    story.put(node("True"), objectOf("PersistentVolume", "disk", { spec: { claimRef } }), pod, attachment).after(60);
    if (startsFirst) runs(story.harness, "runtime-1", containerOf("db"));
    story.asks("get", node("True")).asks("delete", attachment);
    return runs(story.harness, "runtime-1", containerOf("db")).put(going).violated;
  };
  expect(detaches(false)).toBeNull();
  expect(detaches(true)).toMatch(/where pod db uses it/);
});

test("holds for a volume that no driver attaches", () => {
  const share = withMeta(attachmentOf("disk", "node-1", NO_ATTACHER), { uid: "attachment" });
  expect(harness().put(share).remove(share).violated).toBeNull();
});
