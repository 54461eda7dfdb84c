import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { replicaSetsConverge } from "../workloads/replicasets-converge.ts";

const VICTIM = { conditions: [{ type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler" }] };
const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
const owner = objectOf("ReplicaSet", "web", { spec: { replicas: 1, template: { spec: { containers: [] } } } });
const pod = (name: string, status: Loose = {}, node = "node-1") =>
  podOf(name, { owner, node, ready: false, spec: { volumes }, status });

/** Lets a waiting pod preempt the pod of `web` this many times. Both use a claim with this access mode. */
function preempted(times: number, accessMode: string, nodes = 2): ClusterHarness {
  const run = new ClusterHarness(replicaSetsConverge)
    .put(objectOf("PersistentVolumeClaim", "data", { spec: { accessModes: [accessMode] } }))
    .put(podOf("urgent", { phase: "Pending", ready: false, spec: { volumes, priority: 100 } }))
    .put(owner);
  for (let i = 0; i < times; i++)
    run
      .put(pod(`old-${i}`))
      .put(pod(`old-${i}`, VICTIM, `node-${1 + (i % nodes)}`))
      .remove(pod(`old-${i}`));
  return run.put(pod("new"));
}

test("a workload is exempt while its pods keep taking back an exclusive claim from their preemptor", () => {
  expect(preempted(2, "ReadWriteOncePod").exemptions).toMatchObject([{ reason: expect.stringMatching(/taking back/) }]);
  expect(preempted(2, "ReadWriteOncePod").pending).toBeNull();
  expect(preempted(2, "ReadWriteOncePod", 1).pending).toMatch(/not ready/);
  expect(preempted(1, "ReadWriteOncePod").pending).toMatch(/not ready/);
  expect(preempted(2, "ReadWriteOnce").pending).toMatch(/not ready/);
  expect(preempted(2, "ReadWriteOncePod").after(91).pending).toMatch(/not ready/);
});
