import { expect, test } from "vitest";
import { microTimeOf, timeOf } from "../../models/machinery/time.ts";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { availablePodsAreCounted } from "./available-pods-are-counted.ts";

const SECOND = 1_000_000;
const web = (availableReplicas: number): Loose =>
  objectOf("ReplicaSet", "web", { spec: { replicas: 3, minReadySeconds: 60 }, status: { availableReplicas } });

/** A pod that has been ready from this second on. */
const readySince = (name: string, second: number): Loose =>
  podOf(name, {
    owner: web(0),
    node: "node-1",
    status: { conditions: [{ type: "Ready", status: "True", lastTransitionTime: timeOf(second * SECOND) }] },
  });

/** The controller manager, whose clock is this many seconds ahead, renews its lease. */
const renewed = (harness: ClusterHarness, aheadSeconds = 0): ClusterHarness =>
  harness.put(
    objectOf("Lease", "kube-controller-manager", {
      metadata: { namespace: "kube-system" },
      spec: { holderIdentity: "one", renewTime: microTimeOf(harness.now + aheadSeconds * SECOND) },
    }),
  );

const harness = (available: number) =>
  new ClusterHarness(availablePodsAreCounted).put(web(available)).put(readySince("a", 10)).put(readySince("b", 20));

test("pending until each ready pod is counted, even while other pods are missing", () => {
  expect(harness(1).pending).toMatch("ReplicaSet default/web says 1 available, but 2 of its pods are ready");
  expect(harness(2).pending).toBeNull();
});

test("violated at the end of a run with a liveness exemption if a pod was due long ago", () => {
  expect(renewed(harness(0).after(150)).atEnd().violated).toBeNull();
  expect(renewed(harness(0).after(195)).atEnd().violated).toMatch(
    "says 0 available, but 1 of its pods are ready, longer",
  );
  expect(renewed(harness(2).after(300)).atEnd().violated).toBeNull();
});

test("nothing is due while no controller manager leads, and a leader's own calendar decides", () => {
  expect(renewed(harness(0)).after(300).atEnd().violated).toBeNull();
  expect(renewed(harness(0).after(300), -3600).atEnd().violated).toBeNull();
});

test("a timer that was set while the leader's clock was an hour behind may be late, until the set is written", () => {
  const run = renewed(
    renewed(harness(0).after(4000).put(readySince("a", 3900)).put(readySince("b", 3900)), -3600).after(1),
  );
  expect(run.pending).toBeNull();
  expect(run.after(1).put(web(1)).pending).toMatch("says 1 available");
});

test("a leader's clock excuses an uncounted pod only if it is over a minute behind, and the set has minReadySeconds", () => {
  const behind = (seconds: number) => renewed(harness(2).after(500).put(readySince("c", 500)), -seconds);
  expect(behind(61).pending).toBeNull();
  expect(behind(59).pending).toMatch("says 2 available");
  expect(behind(61).put({ ...web(2), spec: { replicas: 3 } }).pending).toMatch("says 2 available");
  expect(behind(61).put(web(1)).pending).toMatch("says 1 available");
});
