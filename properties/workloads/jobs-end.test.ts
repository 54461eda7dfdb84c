import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, ownedBy, podOf } from "../cluster/testing.ts";
import { at, jobPodOf } from "./batch/testing.ts";
import { jobsEnd } from "./jobs-end.ts";

const job = (image: string, status: Loose = {}, spec: Loose = {}) =>
  objectOf("Job", "sum", {
    spec: { completions: 2, template: { spec: { restartPolicy: "Never", containers: [{ image }] } }, ...spec },
    status,
  });

function harness(): ClusterHarness {
  const run = new ClusterHarness(jobsEnd);
  const runtime = run.process("runtime-1");
  runtime.config = {
    ...runtime.config,
    behaviours: [
      { image: "job:*", exitsAfterUs: 1_000, exitsTimes: 0 },
      { image: "failing:*", exitsAfterUs: 1_000, exitsTimes: 0, exitCode: 1 },
      { image: "web:*", exitsAfterUs: 0 },
    ],
  } as never;
  return run;
}

test("nothing is pending when the Job has ended, is suspended, or can never end", () => {
  expect(harness().put(job("job:1", { conditions: [{ type: "Failed", status: "True" }] })).pending).toBeNull();
  expect(harness().put(job("job:1", {}, { suspend: true })).pending).toBeNull();
  const ofCronJob = {
    ...job("job:1"),
    metadata: { ...job("job:1").metadata, ...ownedBy(objectOf("CronJob", "each-minute")) },
  };
  expect(harness().put(ofCronJob).after(60).pending).toBeNull();
  expect(harness().put(ofCronJob).after(1201).pending).toMatch(/0 of 2 completions/);
  expect(harness().put(job("web:1")).pending).toBeNull();
});

test("nothing is pending for a Job without parallelism, or with another controller", () => {
  expect(harness().put(job("job:1", {}, { parallelism: 0 })).pending).toBeNull();
  expect(harness().put(job("job:1", {}, { managedBy: "example.com/queue" })).pending).toBeNull();
});

test("pending for a Job that never ends by itself, once its deadline is near", () => {
  const limited = job("web:1", { startTime: "2026-01-01T00:00:00Z" }, { activeDeadlineSeconds: 100 });
  const run = harness().put(limited).step("controller-manager-1", { slots: [] });
  expect(run.pending).toBeNull();
  expect(run.after(80).pending).toMatch(/0 of 2 completions/);
});

test("pending while the Job runs, or a pod keeps its finalizer", () => {
  expect(harness().put(job("job:1", { succeeded: 1 })).pending).toBe(
    "Job default/sum has 1 of 2 completions, 0 failures and 0 pods",
  );
});

/** The clock of the manager is ahead of true time by so much. */
const managed = (run: ClusterHarness, seconds: number) =>
  run.step("controller-manager-1", { slots: [] }, { kind: "timer", now: 0, wall: run.now + seconds * 1e6 } as never);

test("nothing is pending while the backoff counts from a time far in the manager's future", () => {
  const failedAt = (endedAt: number) => {
    const pod = jobPodOf("a", { owner: job("job:1"), exitCode: 1, endedAt });
    return harness().put(job("job:1")).put(pod).remove(pod);
  };
  expect(managed(failedAt(0), -59).pending).toMatch(/0 pods/);
  expect(managed(failedAt(0), -61).pending).toBeNull();
  expect(managed(failedAt(3600), 0).pending).toBeNull();
  expect(managed(harness().put(job("job:1")), -61).pending, "it has not failed").toMatch(/0 failures/);
});

test("a correction of the manager's clock does not end the wait, unless the Job is written afterwards", () => {
  const lease = (seconds: number) =>
    objectOf("Lease", "kube-controller-manager", {
      metadata: { namespace: "kube-system" },
      spec: { holderIdentity: "leader", renewTime: at(seconds) },
    });
  const corrected = (run: ClusterHarness) => managed(run.put(lease(-3600)).after(2).put(lease(2)), 0);
  const pod = jobPodOf("a", { owner: job("job:1"), exitCode: 1 });
  const failed = corrected(harness().put(job("job:1")).put(pod).remove(pod));
  expect(failed.pending).toBeNull();
  expect(failed.after(1).put(job("job:1", { failed: 1 })).pending).toMatch(/1 failures/);
  const limited = job("web:1", { startTime: at(0) }, { activeDeadlineSeconds: 10 });
  expect(corrected(harness().put(limited)).pending).toBeNull();
});

test("nothing is pending while a Job that ignores failures has started far in the manager's future", () => {
  const withRule = (action: string) => {
    const spec = { activeDeadlineSeconds: 10, podFailurePolicy: { rules: [{ action }] } };
    return managed(harness().put(job("job:1", { startTime: at(3600) }, spec)), 0).pending;
  };
  expect(withRule("Ignore")).toBeNull();
  expect(withRule("Count")).toMatch(/0 of 2 completions/);
});

test("a Job without pods whose template fits on no node is named as exempt, and stays pending", () => {
  const stuck = harness().put(job("job:1"));
  expect(stuck.pending).toMatch(/0 pods/);
  expect(stuck.exemptions).toMatchObject([{ reason: "a pod fits on no node" }]);
});

test("a Job is exempt while it has an adopted pod that never ends", () => {
  const having = (image: string, restartPolicy = "Never") => {
    const spec = { restartPolicy, containers: [{ image }] };
    return harness()
      .put(job("job:1"))
      .put(podOf("old", { owner: job("job:1"), node: "node-1", spec })).pending;
  };
  expect(having("web:1")).toBeNull();
  expect(having("failing:1", "OnFailure")).toBeNull();
  expect(having("job:1")).toMatch(/0 of 2 completions/);
});
