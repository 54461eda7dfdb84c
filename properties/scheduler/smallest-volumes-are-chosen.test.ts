import { expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { smallestVolumesAreChosen } from "./smallest-volumes-are-chosen.ts";
import { decided, nodeOf, pendingPod, schedulerState } from "./testing.ts";

const volume = (name: string, storage: string) =>
  objectOf("PersistentVolume", name, { spec: { storageClassName: "late", capacity: { storage } } });
const large = volume("large", "2Gi");
const small = volume("small", "1Gi");
const claim = objectOf("PersistentVolumeClaim", "data", {
  spec: { storageClassName: "late", resources: { requests: { storage: "1Gi" } } },
});
const others = {
  persistentvolumes: [large, small],
  persistentvolumeclaims: [claim],
  storageclasses: [{ metadata: { name: "late" }, volumeBindingMode: "WaitForFirstConsumer" }],
};
const pod = pendingPod("a", { spec: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] } });

function after(chosen: Loose): string | null {
  const toWrite = [{ ...chosen, spec: { ...chosen.spec, claimRef: claim.metadata } }];
  const bindings = orderedMapFrom([["Pod-a", { toWrite, written: [] }]]);
  const state = decided(schedulerState([nodeOf("n1")], [], { others, bindings }), pod, { node: "n1" });
  return new ClusterHarness(smallestVolumesAreChosen).step("scheduler-1", state).violated;
}

test("holds for the smallest volume, and is violated by a larger one", () => {
  expect(after(small)).toBeNull();
  expect(after(large)).toBe(
    'default/a gets n1, but its claim default/data gets the wrong volume: expected "small", got "large"',
  );
});

test("a volume that two pods have shared is free again when the binding of one has failed", () => {
  const first = claim;
  const second = { ...claim, metadata: { ...claim.metadata, name: "other", uid: "other" } };
  const cycle = ({ metadata }: Loose) => ({
    toWrite: [{ ...small, spec: { ...small.spec, claimRef: metadata } }],
    written: [],
  });
  const stateWith = (...cycles: [string, Loose][]) =>
    schedulerState([nodeOf("n1")], [], {
      others: { ...others, persistentvolumeclaims: [first, second] },
      bindings: orderedMapFrom(cycles),
    });
  const shared = decided(stateWith(["Pod-b", cycle(second)], ["Pod-c", cycle(second)]), pendingPod("c"));
  const takesSmall = decided(stateWith(["Pod-a", cycle(first)], ["Pod-c", cycle(second)]), pod, { node: "n1" });
  const harness = () => new ClusterHarness(smallestVolumesAreChosen);
  expect(harness().step("scheduler-1", shared).step("scheduler-1", takesSmall).violated).toBeNull();
  expect(harness().step("scheduler-1", takesSmall).violated).toContain('volume: expected "large", got "small"');
});
