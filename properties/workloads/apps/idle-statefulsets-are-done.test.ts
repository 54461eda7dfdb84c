import { expect, test } from "vitest";
import type { Loose } from "../../cluster/testing.ts";
import { idleStatefulSetsAreDone } from "./idle-statefulsets-are-done.ts";
import { SyncStory, web, webPod } from "./testing.ts";

/** The set has one old pod. */
function left(spec: Loose, ready = true, config: Loose = {}): string | null {
  const counts = { replicas: 1, currentReplicas: 1, readyReplicas: Number(ready), availableReplicas: Number(ready) };
  const status = { observedGeneration: 1, currentRevision: "v1", updateRevision: "v2", ...counts };
  return new SyncStory(
    idleStatefulSetsAreDone,
    web("StatefulSet", spec, { status }),
    [webPod("StatefulSet", 0, 1, { ready })],
    config,
  ).ends().violated;
}

test("only an ordered set waits for a pod before it creates the next", () => {
  expect(left({}, false)).toBeNull();
  expect(left({})).toBe("pod web-1 is missing");
  expect(left({ podManagementPolicy: "Parallel" }, false)).toBe("pod web-1 is missing");
});

test("surplus and outdated pods go", () => {
  expect(left({ replicas: 1, updateStrategy: { type: "OnDelete" } })).toBeNull();
  expect(left({ replicas: 1 })).toBe("pod web-0 is due for its update");
  expect(left({ replicas: 0 })).toBe("pod web-0 is surplus");
});

test("a controller that replaces broken pods does not wait for an old one, unless a partition holds it back", () => {
  const config = { replacesBrokenPods: true };
  expect(left({}, false, config)).toBe("it waits for pod web-0, which has an old revision and is not ready");
  expect(left({ updateStrategy: { rollingUpdate: { partition: 1 } } }, false, config)).toBeNull();
});

test("the update of a parallel set waits only for higher pods, or for room within maxUnavailable", () => {
  const spec = { replicas: 1, podManagementPolicy: "Parallel" };
  const gated = (maxUnavailable: number) =>
    left({ ...spec, updateStrategy: { rollingUpdate: { maxUnavailable } } }, false, { allowsMaxUnavailable: true });
  expect(left(spec, false)).toBe("pod web-0 is due for its update");
  expect(gated(1)).toBeNull();
  expect(gated(2)).toBe("pod web-0 is due for its update");
});
