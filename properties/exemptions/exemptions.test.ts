import { describe, expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { updateRequest } from "../../models/machinery/client/requests.ts";
import { EMPTY_QUEUE, queueAddRateLimited } from "../../models/machinery/client/workqueue.ts";
import { forbidden, statusResponse } from "../../models/machinery/status.ts";
import { ClusterHarness, type Loose, objectOf, ownedBy, podOf } from "../cluster/testing.ts";
import { daemonSetsConverge } from "../workloads/daemonsets-converge.ts";
import { replicaSetsConverge } from "../workloads/replicasets-converge.ts";
import { statefulSetsConverge } from "../workloads/statefulsets-converge.ts";

const MANAGER = "controller-manager-1";

const node = (labels = {}) =>
  objectOf("Node", "node-1", { metadata: { labels }, status: { allocatable: { cpu: "4", pods: 110 } } });
const set = (name: string, replicas: number, status: Loose) =>
  objectOf("ReplicaSet", name, {
    spec: { replicas, template: { spec: { containers: [] } } },
    status: { observedGeneration: 1, ...status },
  });
const web = set("web", 2, { replicas: 2, readyReplicas: 1 });
const running = podOf("a", { owner: web, node: "node-1" });
const waiting = (spec: Loose) => podOf("b", { owner: web, phase: "Pending", spec });
const harness = () => new ClusterHarness(replicaSetsConverge).put(node()).put(web).put(running);

describe("a pod that fits on no node", () => {
  const blocked = () => harness().put(waiting({ nodeSelector: { disk: "fast" } }));

  test("is exempt until it fits", () => {
    expect(blocked().pending).toBeNull();
    expect(blocked().exemptions).toMatchObject([{ object: "ReplicaSet default/web", reason: "a pod fits on no node" }]);
    const freed = blocked();
    expect(freed.pending).toBeNull();
    expect(freed.put(node({ disk: "fast" })).pending).toMatch(/pod default\/b is not bound/);
    expect(freed.exemptions).toEqual([]);
  });

  test("exempts no other pod, no status and no other workload", () => {
    expect(blocked().put(podOf("a", { owner: web, node: "node-1", ready: false })).pending).toMatch(/pod default\/a/);
    expect(blocked().put(set("web", 2, { replicas: 2, readyReplicas: 2 })).pending).toMatch(/2 ready/);
    expect(blocked().put(set("api", 1, {})).pending).toMatch(/default\/api has 0 of 1/);
  });
});

test("a pod that is never restarted is exempt only if its image cannot be pulled", () => {
  const pendingWith = (imagePullPolicy: string) => {
    const spec = { restartPolicy: "Never", containers: [{ name: "main", image: "job", imagePullPolicy }] };
    return harness().put(podOf("b", { owner: web, node: "node-1", phase: "Pending", spec })).pending;
  };
  expect(pendingWith("Never")).toBeNull();
  expect(pendingWith("Always")).toMatch(/pod default\/b/);
});

test("a pod with an unbound claim is exempt only if no volume suits the claim", () => {
  const claim = objectOf("PersistentVolumeClaim", "data", { spec: { resources: { requests: { storage: "2Gi" } } } });
  const volume = (storage: string) => objectOf("PersistentVolume", "disk", { spec: { capacity: { storage } } });
  const cluster = harness()
    .put(claim)
    .put(waiting({ volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }));
  expect(cluster.put(volume("1Gi")).exemptions).toMatchObject([{ reason: "a claim has no volume" }]);
  expect(cluster.put(volume("2Gi")).pending).toMatch(/pod default\/b is not bound/);
});

test("a StatefulSet's pod is exempt without a claim, unless the set creates that claim", () => {
  const owner = objectOf("StatefulSet", "db", { spec: { replicas: 1, template: { spec: { containers: [] } } } });
  const exemptionsWithout = (claimName: string) => {
    const spec = { volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] };
    const pod = podOf("db-0", { owner, phase: "Pending", ready: false, spec });
    return new ClusterHarness(statefulSetsConverge).put(node()).put(owner).put(pod).exemptions;
  };
  expect(exemptionsWithout("shared")).toMatchObject([{ reason: "a claim has no volume" }]);
  expect(exemptionsWithout("data-db-0")).toEqual([]);
});

test("a pod on a node is exempt only while its kubelet waits for a claim that is missing, or that no volume suits", () => {
  class WithVolumes extends ClusterHarness {
    constructor() {
      super(replicaSetsConverge);
      for (const { config } of this.processes) Object.assign(config, { awaitsVolumes: true });
    }
  }
  const claim = objectOf("PersistentVolumeClaim", "data", { spec: { resources: { requests: { storage: "2Gi" } } } });
  const volume = (storage: string) => objectOf("PersistentVolume", "disk", { spec: { capacity: { storage } } });
  const spec = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
  const pod = podOf("b", { owner: web, node: "node-1", phase: "Pending", ready: false, spec });
  const blocked = (cluster: ClusterHarness) => cluster.put(node()).put(web).put(running).put(claim).put(pod);
  const cluster = blocked(new WithVolumes()).put(volume("1Gi"));
  expect([cluster.pending, cluster.exemptions]).toMatchObject([null, [{ reason: "a claim has no volume" }]]);
  expect(cluster.put(volume("2Gi")).pending).toMatch(/pod default\/b/);
  expect(cluster.remove(claim).pending).toBeNull();
  const own = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-b" } }] };
  expect(cluster.put({ ...pod, spec: { ...pod.spec, ...own } }).pending).toMatch(/pod default\/b/);
  expect(blocked(new ClusterHarness(replicaSetsConverge)).pending).toMatch(/pod default\/b/);
});

test.each([
  [{ schedulingGates: [{ name: "a" }] }, { schedulingGates: [] }],
  [{ schedulerName: "other" }, { schedulerName: "default-scheduler" }],
])("an unbound pod is exempt with %j, but not with %j", (exempt, forgotten) => {
  expect(harness().put(waiting(exempt)).pending).toBeNull();
  expect(harness().put(waiting(forgotten)).pending).toMatch(/pod default\/b is not bound/);
});

test("a pod is exempt only while its kubelet waits for a required key of a Secret", () => {
  const pendingWith = (data: object, optional = false, awaitsSecrets = true) => {
    const cluster = harness().put(objectOf("Secret", "login", { data }));
    Object.assign(cluster.process("kubelet-1").config, { awaitsSecrets });
    const env = [{ name: "A", valueFrom: { secretKeyRef: { name: "login", key: "a", optional } } }];
    const spec = { containers: [{ name: "main", image: "app:v1", env }] };
    return cluster.put(podOf("b", { owner: web, node: "node-1", phase: "Pending", ready: false, spec })).pending;
  };
  expect(pendingWith({ b: "" })).toBeNull();
  for (const pending of [pendingWith({ a: "" }), pendingWith({}, true), pendingWith({}, false, false)])
    expect(pending).toMatch(/pod default\/b/);
});

describe("a pod that admission refuses", () => {
  const quota = (pods: string) =>
    objectOf("ResourceQuota", "team", { status: { hard: { pods }, used: { pods: "1" } } });
  const slots = (failures: number, name = "replicaset") => {
    let queue = EMPTY_QUEUE;
    for (let i = 0; i < failures; i++) queue = queueAddRateLimited(queue, "default/web", 0);
    return [{ name, queue }];
  };
  /** The controller has failed this many times in a row, the last time at the quota. */
  const refused = (failures: number, spec = {}, code = 403) => {
    const cluster = harness()
      .put(set("web", 2, { replicas: 1, readyReplicas: 1 }))
      .put(quota("1"));
    const request = { verb: "create", resource: "pods", subresource: "", namespace: "default", object: waiting(spec) };
    const id = cluster.call(MANAGER, request);
    const calls = mapSet(emptyOrderedMap<object>(), id, { tag: { slot: 0, key: "default/web" } });
    cluster.step(MANAGER, { phase: "leading", api: { calls }, slots: slots(failures - 1) });
    return cluster
      .answer(id, statusResponse({ ...forbidden("pods", "b", ""), code }))
      .step(MANAGER, { slots: slots(failures) });
  };

  test("a claim that may not grow counts like one, until there is room for the difference", () => {
    const claim = (storage: string) =>
      objectOf("PersistentVolumeClaim", "data", { spec: { resources: { requests: { storage } } } });
    const room = (hard: string) =>
      objectOf("ResourceQuota", "team", {
        status: { hard: { "requests.storage": hard }, used: { "requests.storage": "1Gi" } },
      });
    const cluster = harness()
      .put(set("web", 2, { replicas: 1, readyReplicas: 1 }))
      .put(claim("1Gi"))
      .put(room("2Gi"));
    const id = cluster.call(MANAGER, updateRequest(claim("3Gi")));
    const calls = mapSet(emptyOrderedMap<object>(), id, { tag: { slot: 0, key: "default/web" } });
    cluster.step(MANAGER, { phase: "leading", api: { calls }, slots: slots(1) });
    cluster.answer(id, statusResponse(forbidden("persistentvolumeclaims", "data", "")));
    expect(cluster.pending).toBeNull();
    expect(cluster.put(room("3Gi")).pending).toMatch(/has 1 of 2 pods/);
    const limits = [{ type: "PersistentVolumeClaim", max: { storage: "2Gi" } }];
    expect(cluster.put(objectOf("LimitRange", "sizes", { spec: { limits } })).pending).toBeNull();
  });

  test("is exempt while the quota is full, but the status of its ReplicaSet is not", () => {
    expect(refused(3).pending).toBeNull();
    expect(refused(3).exemptions).toMatchObject([{ reason: "a quota refuses a new object" }]);
    expect(refused(3).put(set("web", 2, { replicas: 1 })).pending).toMatch(/0 ready/);
  });

  /** The other manager is refused once, and then no longer retries. */
  const withOtherRefused = (cluster: ClusterHarness) => {
    const other = "controller-manager-2";
    const request = { verb: "create", resource: "pods", subresource: "", namespace: "default", object: waiting({}) };
    const id = cluster.call(other, request);
    const calls = mapSet(emptyOrderedMap<object>(), id, { tag: { slot: 0, key: "default/web" } });
    cluster.step(other, { phase: "leading", api: { calls }, slots: slots(1) });
    cluster.answer(id, statusResponse(forbidden("pods", "b", "")));
    return cluster.step(other, { slots: slots(0) });
  };

  test("stays exempt if a former leader was refused last, but only while its successor retries", () => {
    const cluster = withOtherRefused(refused(3));
    expect(cluster.pending).toBeNull();
    expect(cluster.step(MANAGER, { slots: slots(0) }).pending).toMatch(/has 1 of 2 pods/);
  });

  test("is not exempt by a refusal from before another manager's term", () => {
    const cluster = withOtherRefused(refused(1).step(MANAGER, { phase: "standby" }));
    expect(cluster.step(MANAGER, { phase: "leading", slots: slots(1) }).pending).toMatch(/has 1 of 2 pods/);
  });

  test("is exempt until its priority class exists", () => {
    const cluster = refused(3, { priorityClassName: "high" }).put(quota("2"));
    expect(cluster.put(objectOf("PriorityClass", "low")).pending).toBeNull();
    expect(cluster.put(objectOf("PriorityClass", "high")).pending).toMatch(/has 1 of 2 pods/);
  });

  test("is exempt above the maximum of a limit range, but not at it", () => {
    const resources = { requests: { cpu: "2" }, limits: { cpu: "2" } };
    const cluster = refused(3, { containers: [{ name: "main", image: "app:v1", resources }] }).put(quota("2"));
    const range = (cpu: string) =>
      objectOf("LimitRange", "sizes", { spec: { limits: [{ type: "Container", max: { cpu } }] } });
    expect(cluster.put(range("1")).pending).toBeNull();
    expect(cluster.put(range("2")).pending).toMatch(/has 1 of 2 pods/);
  });

  test("is exempt as invalid only if its template, and not its controller, has given it both a node and gates", () => {
    const both = { nodeName: "node-1", schedulingGates: [{ name: "a" }] };
    const pendingWith = (fields: object) => {
      const spec = { replicas: 2, template: { spec: { containers: [], ...fields } } };
      return refused(20, both, 422)
        .put(quota("2"))
        .put({ ...set("web", 2, { replicas: 1, readyReplicas: 1 }), spec }).pending;
    };
    expect(pendingWith(both)).toBeNull();
    expect(pendingWith({ ...both, nodeName: "" })).toMatch(/has 1 of 2 pods/);
    expect(pendingWith({ ...both, schedulingGates: [] })).toMatch(/has 1 of 2 pods/);
  });

  test("is awaited when the quota has room, unless the retry is far away", () => {
    expect(refused(3).put(quota("2")).pending).toMatch(/has 1 of 2 pods/);
    expect(refused(20).put(quota("2")).exemptions).toMatchObject([{ reason: expect.stringMatching(/backs off/) }]);
  });

  test("exempts the status of a DaemonSet only if its last sync has counted a node that is gone", () => {
    const daemons = objectOf("DaemonSet", "web", {
      spec: { template: { spec: { containers: [] } } },
      status: { observedGeneration: 1, desiredNumberScheduled: 2 },
    });
    const pendingWith = (cached: string) => {
      const cluster = new ClusterHarness(daemonSetsConverge).put(node()).put(daemons).put(quota("1"));
      const request = { verb: "create", resource: "pods", subresource: "", namespace: "default", object: waiting({}) };
      const id = cluster.call(MANAGER, request);
      const calls = mapSet(emptyOrderedMap<object>(), id, { tag: { slot: 0, key: "default/web" } });
      const informers = [
        {
          spec: { resource: "nodes" },
          objects: mapSet(emptyOrderedMap<object>(), cached, { metadata: { name: cached } }),
        },
      ];
      cluster.step(MANAGER, { phase: "leading", api: { calls, informers }, slots: slots(2, "daemonset") });
      cluster.answer(id, statusResponse(forbidden("pods", "b", "")));
      return cluster.step(MANAGER, { slots: slots(3, "daemonset") }).pending;
    };
    expect(pendingWith("node-2")).toBeNull();
    expect(pendingWith("node-1")).toMatch(/0 ready of 2/);
  });

  test("is not exempt if its controller does not retry", () => {
    expect(refused(20).step(MANAGER, { slots: slots(0) }).pending).toMatch(/has 1 of 2 pods/);
  });
});

describe("a workload whose pod a CronJob preempts", () => {
  const cronJob = (suspend: boolean) => objectOf("CronJob", "report", { spec: { suspend } });
  const preempted = (times: number, priority = 10) => {
    const cluster = harness().put(cronJob(false));
    for (let i = 0; i < times; i++) {
      const job = objectOf("Job", `report-${i}`, { metadata: ownedBy(cronJob(false)) });
      const preemptor = podOf("urgent", { owner: job, phase: "Pending", spec: { priority } });
      const conditions = [{ type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler" }];
      cluster.after(60).put(running).put(job).put(preemptor);
      cluster.put({ ...running, status: { ...running.status, conditions } }).remove(preemptor);
    }
    return cluster;
  };

  test("is exempt from the second Job on", () => {
    expect(preempted(1).pending).toMatch(/has 1 of 2 pods/);
    expect(preempted(2).pending).toBeNull();
    expect(preempted(2).exemptions).toMatchObject([{ reason: "each Job of a CronJob preempts a pod" }]);
  });

  test("is not exempt if the preemptions have ended, or have another cause", () => {
    expect(preempted(2).after(91).pending).toMatch(/has 1 of 2 pods/);
    expect(preempted(2).put(cronJob(true)).pending).toMatch(/has 1 of 2 pods/);
    expect(preempted(2, 0).pending).toMatch(/has 1 of 2 pods/);
  });
});

describe("a workload whose pods are preempted on the node that their template names", () => {
  const preemptor = podOf("urgent", { phase: "Pending", spec: { priority: 10 } });
  const preempted = (times: number, nodeName = "node-1") => {
    const pinned = { ...web, spec: { ...web.spec, template: { spec: { containers: [], nodeName } } } };
    const cluster = harness().put(pinned).put(preemptor);
    const conditions = [{ type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler" }];
    for (let i = 0; i < times; i++) cluster.put(running).put({ ...running, status: { ...running.status, conditions } });
    return cluster;
  };

  test("is exempt from the second preemption on", () => {
    expect(preempted(1).pending).toMatch(/has 1 of 2 pods/);
    expect(preempted(2).pending).toBeNull();
    expect(preempted(2).exemptions).toMatchObject([{ reason: expect.stringContaining("on which they are preempted") }]);
  });

  test("is not exempt if the preemptions have ended, or its pods go through the scheduler", () => {
    expect(preempted(2).after(91).pending).toMatch(/has 1 of 2 pods/);
    expect(preempted(2).remove(preemptor).pending).toMatch(/has 1 of 2 pods/);
    expect(preempted(2, "").pending).toMatch(/has 1 of 2 pods/);
  });
});
