import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose, podOf } from "../cluster/testing.ts";
import { restartsFollowPolicy } from "./restarts-follow-policy.ts";
import { containerOf, runs } from "./testing.ts";

function again(restartPolicy: string, exitCode: number, own: Loose = {}): string | null {
  const run = new ClusterHarness(restartsFollowPolicy).put(
    podOf("a", { spec: { restartPolicy, containers: [{ name: "main", ...own }] } }),
  );
  runs(run, "runtime-1", containerOf("a"));
  const dead = containerOf("a", { state: "exited", exitCode });
  return runs(run, "runtime-1", dead, containerOf("a", { attempt: 1 })).violated;
}

test("containers restart as the pod's policy says", () => {
  expect(again("Always", 0)).toBeNull();
  expect(again("OnFailure", 1)).toBeNull();
  expect(again("OnFailure", 0)).toBe(
    "container main of pod default/a restarts at runtime-1 after exit code 0, but the pod's restartPolicy is OnFailure",
  );
  expect(again("Never", 1)).toMatch(/restartPolicy is Never/);
});

test("a container's own policy and its rules for exit codes take precedence", () => {
  expect(again("Never", 1, { restartPolicy: "OnFailure" })).toBeNull();
  expect(again("Always", 1, { restartPolicy: "Never" })).toMatch(/restartPolicy is Never/);
  const restartPolicyRules = [{ action: "Restart", exitCodes: { operator: "In", values: [42] } }];
  expect(again("Always", 42, { restartPolicy: "Never", restartPolicyRules })).toBeNull();
  expect(again("Always", 1, { restartPolicy: "Never", restartPolicyRules })).toMatch(/restartPolicy is Never/);
});

test("violated when a restart count decreases", () => {
  const pod = (restartCount: number) =>
    podOf("a", { status: { containerStatuses: [{ name: "main", ready: true, restartCount }] } });
  const run = new ClusterHarness(restartsFollowPolicy).put(pod(1)).put(pod(2));
  expect(run.violated).toBeNull();
  expect(run.put(pod(1)).violated).toBe("the restart count of container main of pod default/a goes from 2 to 1");
});

test("a restart count may decrease when an earlier status arrives after a later one", () => {
  const pod = (restartCount: number) =>
    podOf("a", { status: { containerStatuses: [{ name: "main", ready: true, restartCount }] } });
  const run = new ClusterHarness(restartsFollowPolicy).put(pod(1));
  run.call("kubelet-1", {
    verb: "patch",
    resource: "pods",
    namespace: "default",
    name: "a",
    subresource: "status",
    type: "strategic",
    patch: {},
    dryRun: false,
  });
  expect(run.put(pod(2)).put(pod(1)).violated).toBeNull();
});

function daemonRestarts(config: Loose, after: Loose): string | null {
  const run = new ClusterHarness(restartsFollowPolicy);
  runs(run, "runtime-1", containerOf("a")).step("runtime-1", { config });
  return run.restart("runtime-1", after).violated;
}

test("containers must survive a restart of their daemon, except with docker without live-restore", () => {
  const containers = [containerOf("a", { state: "exited" })];
  expect(daemonRestarts({ runtime: "containerd", liveRestore: false }, {})).toBeNull();
  expect(daemonRestarts({ runtime: "docker", liveRestore: false }, { containers })).toBeNull();
  expect(daemonRestarts({ runtime: "rkt", liveRestore: false }, { containers, hostBoots: 2 })).toBeNull();
  expect(daemonRestarts({ runtime: "docker", liveRestore: true }, { containers })).toBe(
    "container main of pod default/a does not survive the restart of runtime-1, which is docker with live-restore",
  );
});

test("a container does not survive a restart of its host that the runtime could not record at first", () => {
  const run = new ClusterHarness(restartsFollowPolicy).step("runtime-1", { config: { runtime: "containerd" } });
  const lost = { hostBoots: 2, containers: [containerOf("a", { state: "exited" })] };
  runs(run, "runtime-1", containerOf("a"));
  expect(run.restart("runtime-1", lost).restart("runtime-1", lost).violated).toBeNull();
});

test("a container whose start was not on disk yet need not survive", () => {
  const run = new ClusterHarness(restartsFollowPolicy).step("runtime-1", {
    config: { runtime: "containerd", liveRestore: false },
    containers: [],
  });
  run.stepUnwritten("runtime-1", { containers: [containerOf("a")] });
  expect(run.restart("runtime-1", { containers: [] }).violated).toBeNull();
});

test("a container that was killed for a failed probe restarts although it exits with 0", () => {
  const killed = (restartPolicy: string) => {
    const pod = podOf("a", {
      spec: { restartPolicy, containers: [{ name: "main", image: "web:1", livenessProbe: {} }] },
    });
    const byUid = (value: Loose) => mapSet(emptyOrderedMap(), "Pod-a", value);
    const request = { kind: "stopContainer", podUid: "Pod-a", containerId: containerOf("a").id, graceUs: 1 } as const;
    const run = runs(new ClusterHarness(restartsFollowPolicy).put(pod), "runtime-1", containerOf("a"))
      .step("kubelet-1", { workers: byUid({ pod }), runtime: { pods: byUid({ containers: [containerOf("a")] }) } })
      .send("kubelet-1", "runtime-1", { kind: "criCall", id: "1", request });
    return runs(run, "runtime-1", containerOf("a", { state: "exited" }), containerOf("a", { attempt: 1 })).violated;
  };
  expect(killed("OnFailure")).toBeNull();
  expect(killed("Never")).toMatch(/restartPolicy is Never/);
});

test("an attempt that never started allows no restart that the attempt before it forbids", () => {
  const startedAfter = (...earlier: Loose[]) => {
    const run = new ClusterHarness(restartsFollowPolicy).put(podOf("a", { spec: { restartPolicy: "Never" } }));
    return runs(run, "runtime-1", ...earlier, containerOf("a", { attempt: 2 })).violated;
  };
  const unstarted = containerOf("a", { attempt: 1, state: "exited", startedAt: 0 });
  const ended = containerOf("a", { state: "exited", exitCode: 1 });
  expect(startedAfter(unstarted)).toBeNull();
  expect(startedAfter(ended, { ...unstarted, image: "other" })).toBeNull();
  expect(startedAfter(ended, unstarted)).toMatch(/after exit code 1, but the pod's restartPolicy is Never/);
});
