import { describe, expect, test } from "vitest";
import { longTest } from "../../test/long-cases.ts";
import { contractBreach, mapGet } from "../kernel/index.ts";
import type { Container, Node, Pod } from "../machinery/kinds/index.ts";
import { wallOf } from "../machinery/time.ts";
import { type Behaviour, DEFAULT_BEHAVIOUR, RUNTIME_DEFAULTS, type RuntimeConfig, runtime } from "../runtime/index.ts";
import { type KubeletConfig, kubelet } from "./index.ts";
import { TestNode as NodeWith } from "./testing/test-node.ts";

/** A node with the runtime that is tested here as well. */
class TestNode extends NodeWith {
  constructor(runtimeConfig: Partial<RuntimeConfig> = {}, kubeletConfig: Partial<KubeletConfig> = {}) {
    super(runtime, { ...RUNTIME_DEFAULTS, podCIDR: "10.244.1.0/24", ...runtimeConfig }, kubeletConfig);
  }
}

const MIB = 1024 * 1024;

function behaviour(image: string, changes: Partial<Behaviour>): Behaviour {
  return { ...DEFAULT_BEHAVIOUR, image, ...changes };
}

const CRASHES = behaviour("crashes", { exitsAfterUs: 1_000_000, exitCode: 1 });
const DONE = behaviour("done", { exitsAfterUs: 2_000_000 });
const STUBBORN = behaviour("stubborn", { ignoresSigterm: true });
const MISSING = behaviour("missing", { pullFails: true });

function container(name: string, image: string, more: Partial<Container> = {}): Container {
  return { name, image, ...more };
}

function started(node: TestNode, name: string, spec: Partial<Pod["spec"]> = {}): TestNode {
  node.addPod(name, spec);
  node.flushApi();
  node.run(5);
  return node;
}

function remove(node: TestNode, name: string, grace = 30): void {
  node.api.wall = node.now;
  node.api.deletePod(`default/${name}`, grace);
  node.flushApi();
}

/** Whether the pod is ready, at each of its writes. */
function readiness(node: TestNode): readonly boolean[] {
  return node.api.requests.flatMap((request) => {
    if (request.verb !== "patch" || request.resource !== "pods") return [];
    const { conditions } = (request.patch as unknown as { status: NonNullable<Pod["status"]> }).status;
    return [conditions?.find(({ type }) => type === "Ready")?.status === "True"];
  });
}

function phases(node: TestNode, name: string): readonly string[] {
  const seen = node.api.requests.flatMap((request) =>
    request.verb === "patch" && request.resource === "pods" && request.name === name
      ? [(request.patch as unknown as { status: { phase: string } }).status.phase]
      : [],
  );
  return seen.filter((phase, at) => phase !== seen[at - 1]);
}

describe("a node", () => {
  test("registers itself, renews its lease, and reports its status on changes and every five minutes", () => {
    const node = new TestNode({}, { registerWithTaints: [{ key: "new", effect: "NoSchedule" }] }).run(60);
    const own = node.api.get<Node>("nodes", "node-1")!;
    expect(own.spec?.taints).toEqual([{ key: "new", effect: "NoSchedule" }]);
    expect(own.status?.conditions?.map(({ type, status }) => `${type}=${status}`)).toEqual([
      "MemoryPressure=False",
      "DiskPressure=False",
      "PIDPressure=False",
      "Ready=True",
    ]);
    const reports = () =>
      node.api.requests.filter(({ verb, resource }) => verb === "patch" && resource === "nodes").length;
    const before = reports();
    node.run(1200);
    expect(reports() - before).toBe(4);
    const renewals = node.api.requests.filter(({ verb, resource }) => verb === "update" && resource === "leases");
    expect(renewals.length).toBeGreaterThan(120);
    const renewed = renewals.map((request) =>
      wallOf((request as unknown as { object: { spec: { renewTime: string } } }).object.spec.renewTime),
    );
    for (let i = 1; i < renewed.length; i++) expect(renewed[i]! - renewed[i - 1]!).toBe(10_000_000);
  });

  test("reports again when a controller has marked it as unknown", () => {
    const node = new TestNode().run(60);
    const own = node.api.get<Node>("nodes", "node-1")!;
    const conditions = own.status!.conditions!.map((one) => ({
      ...one,
      status: "Unknown" as const,
      reason: "NodeStatusUnknown",
    }));
    node.api.put({ ...own, status: { ...own.status, conditions } } as Node);
    node.flushApi();
    node.run(11);
    expect(node.api.get<Node>("nodes", "node-1")!.status?.conditions?.at(-1)).toMatchObject({
      type: "Ready",
      status: "True",
    });
  });

  test("is not ready when its runtime has been down for more than 30 s", () => {
    const node = new TestNode().run(60);
    const ready = () => node.api.get<Node>("nodes", "node-1")!.status?.conditions?.at(-1)?.status;
    node.crash("runtime");
    node.run(25);
    expect(ready()).toBe("True");
    node.run(30);
    expect(ready()).toBe("False");
    node.boot("runtime");
    node.run(12);
    expect(ready()).toBe("True");
  });

  test("stays ready with a healthy runtime, however rarely it computes its status", () => {
    const node = new TestNode({}, { nodeStatusUpdateUs: 40_000_000 }).run(400);
    expect(node.noted("kubelet/runtime/down")).toBe(0);
    node.crash("runtime");
    expect(node.run(80).noted("kubelet/runtime/down")).toBeGreaterThan(0);
  });

  test("keeps the spec and the lease of an existing Node object", () => {
    const node = new TestNode({}, { labels: { zone: "a" } }).run(30);
    const own = node.api.get<Node>("nodes", "node-1")!;
    node.api.put({ ...own, metadata: { ...own.metadata, labels: {} }, spec: { unschedulable: true } } as Node);
    node.restart("kubelet");
    node.run(30);
    expect(node.api.get<Node>("nodes", "node-1")).toMatchObject({
      metadata: { labels: { zone: "a", "kubernetes.io/hostname": "node-1" } },
      spec: { unschedulable: true },
    });
    expect(node.noted("kubelet/node/lease-renewed")).toBeGreaterThan(5);
  });

  test("causes almost no steps while its pod is healthy", () => {
    const node = started(new TestNode(), "web");
    const before = node.steps;
    node.run(600);
    expect((node.steps - before) / 600).toBeLessThan(1);
  });
});

describe("a pod", () => {
  test("becomes ready with an address, and needs two status writes for it", () => {
    const node = started(new TestNode(), "web");
    expect(node.pod("web")?.status).toMatchObject({ phase: "Running", podIP: "10.244.1.2", hostIP: "192.168.0.1" });
    expect(node.isReady("web")).toBe(true);
    expect(node.noted("kubelet/status/written")).toBe(2);
  });

  test("is deleted by its UID, after its containers have stopped and the API shows a terminal phase", () => {
    const node = started(new TestNode({ behaviours: [STUBBORN] }), "web", {
      containers: [container("app", "stubborn")],
    });
    remove(node, "web", 10);
    node.run(9.9);
    expect(node.running("web")).toHaveLength(1);
    expect(node.pod("web")?.status?.phase).toBe("Running");
    node.run(1);
    expect(node.pod("web")).toBeNull();
    const deletion = node.api.requests.findIndex(({ verb }) => verb === "delete");
    expect(node.api.requests[deletion]).toMatchObject({
      options: { gracePeriodSeconds: 0, preconditions: { uid: "uid-web" } },
    });
    expect(phases(node, "web")).toEqual(["Pending", "Running", "Failed"]);
    node.run(5);
    expect(node.runtime.disk.sandboxes).toEqual([]);
    expect(node.kubelet.state?.workers.size).toBe(0);
    const due = node.kubelet.state!.agenda.map(({ name }) => name).sort();
    expect(due).toEqual(["calls", "eviction", "lease", "node", "relist"]);
  });

  test("accepts a shorter grace period while it terminates", () => {
    const node = started(new TestNode({ behaviours: [STUBBORN] }), "web", {
      containers: [container("app", "stubborn")],
    });
    remove(node, "web", 300);
    node.run(20);
    remove(node, "web", 5);
    node.run(4.9);
    expect(node.running("web")).toHaveLength(1);
    node.run(0.2);
    expect(node.running("web")).toHaveLength(0);
  });

  test("is stopped even if the API has removed it at once", () => {
    const node = started(new TestNode(), "web");
    node.api.remove("pods", "default/web");
    node.flushApi();
    node.run(5);
    expect(node.runtime.disk.containers).toEqual([]);
    expect(node.api.requests.filter(({ verb }) => verb === "delete")).toEqual([]);
  });

  test("is replaced by a new pod of the same name but another UID", () => {
    const node = started(new TestNode({ behaviours: [STUBBORN] }), "web", {
      containers: [container("app", "stubborn")],
    });
    node.api.remove("pods", "default/web");
    node.addPod("web", {}, "uid-new");
    node.flushApi();
    node.run(3);
    expect(node.running("web").map(({ podUid }) => podUid)).toEqual(["uid-web", "uid-new"]);
    node.run(40);
    expect(node.running("web").map(({ podUid }) => podUid)).toEqual(["uid-new"]);
    expect(node.pod("web")?.metadata.uid).toBe("uid-new");
  });

  test("ends once, and stays ended, under restart policy Never or OnFailure", () => {
    const node = new TestNode({ behaviours: [DONE, CRASHES] });
    node.addPod("good", { restartPolicy: "Never", containers: [container("app", "done")] });
    node.addPod("bad", { restartPolicy: "Never", containers: [container("app", "crashes"), container("b", "done")] });
    node.addPod("retried", {
      restartPolicy: "OnFailure",
      containers: [container("app", "crashes"), container("b", "done")],
    });
    node.flushApi();
    node.run(20);
    expect(phases(node, "good")).toEqual(["Pending", "Running", "Succeeded"]);
    expect(phases(node, "bad")).toEqual(["Pending", "Running", "Failed"]);
    expect(phases(node, "retried")).toEqual(["Pending", "Running"]);
    expect(node.status("retried")?.restartCount).toBeGreaterThan(0);
    expect(node.status("retried", "b")?.restartCount).toBe(0);
    expect(node.pod("good")?.status?.podIP).toMatch(/^10\.244\.1\./);
    node.restart("kubelet");
    node.run(60);
    expect(node.containers("good")).toHaveLength(1);
    expect(node.noted("kubelet/worker/not-started-again")).toBe(2);
    expect(phases(node, "good")).toEqual(["Pending", "Running", "Succeeded"]);
  });

  test("reports a terminal phase only when nothing of it runs", () => {
    const spec = {
      activeDeadlineSeconds: 10,
      terminationGracePeriodSeconds: 20,
      containers: [container("app", "stubborn")],
    };
    const node = started(new TestNode({ behaviours: [STUBBORN] }), "web", spec);
    node.run(20);
    expect(node.running("web")).toHaveLength(1);
    expect(node.pod("web")?.status?.phase).toBe("Running");
    expect(node.noted("kubelet/status/terminal-phase-held-back")).toBeGreaterThan(0);
    node.run(10);
    expect(node.running("web")).toHaveLength(0);
    expect(node.pod("web")?.status).toMatchObject({ phase: "Failed", reason: "DeadlineExceeded" });
  });

  test("corrects its status after others have changed it", () => {
    const node = started(new TestNode(), "web");
    const pod = node.pod("web")!;
    const conditions = pod.status!.conditions!.map((one) =>
      one.type === "Ready" ? { ...one, status: "False" as const } : one,
    );
    node.api.put({ ...pod, status: { ...pod.status, conditions } } as Pod);
    node.flushApi();
    node.run(11);
    expect(node.isReady("web")).toBe(true);
    const writes = node.noted("kubelet/status/written");
    node.run(60);
    expect(node.noted("kubelet/status/written")).toBe(writes);
  });

  test("corrects a change by others that it sees before the answer to its own write", () => {
    const node = new TestNode();
    const receive = node.api.receive.bind(node.api);
    node.api.receive = (from, message) => {
      receive(from, message);
      if (!node.isReady("web")) return;
      node.api.receive = receive;
      const answer = node.api.out.pop()!;
      const pod = node.pod("web")!;
      node.api.put({ ...pod, status: { ...pod.status, conditions: [] } } as Pod);
      node.api.out.push(answer);
    };
    expect(started(node, "web").isReady("web")).toBe(false);
    expect(node.run(10).isReady("web")).toBe(true);
  });

  test("has only the address of its sandbox, whichever an earlier write has left", () => {
    const node = started(new TestNode(), "web");
    const pod = node.pod("web")!;
    node.api.put({ ...pod, status: { ...pod.status, podIPs: [{ ip: "10.244.1.99" }] } } as Pod);
    node.flushApi();
    expect(node.run(11).pod("web")?.status?.podIPs).toEqual(pod.status?.podIPs);
  });

  test("writes its status again when there was no answer", () => {
    const node = new TestNode().run(30);
    node.addPod("web");
    node.flushApi();
    node.run(0.01);
    node.api.isDown = true;
    node.run(5);
    node.api.isDown = false;
    node.run(60);
    expect(node.isReady("web")).toBe(true);
  });
});

describe("containers", () => {
  longTest("restart at once after the first crash, then after 10, 20, 40, 80, 160 and 300 s", () => {
    const node = new TestNode({ behaviours: [CRASHES] });
    node.addPod("web", { containers: [container("app", "crashes")] });
    node.flushApi();
    const waits: number[] = [];
    let attempt = 0;
    node.run(0.001);
    for (; attempt < 9; attempt++) {
      const has = (n: number, state: string) =>
        node
          .containers("web")
          .some((one) => one.attempt === n && (state === "exited" ? one.state === state : true) && one.startedAt > 0);
      node.until(() => has(attempt, "exited"));
      waits.push(Math.round(node.until(() => has(attempt + 1, "running"))));
    }
    expect(waits).toEqual([0, 10, 20, 40, 80, 160, 300, 300, 300]);
    expect(node.containers("web").length).toBeLessThanOrEqual(3);
    node.run(30);
    expect(node.status("web")).toMatchObject({
      restartCount: 9,
      state: { waiting: { reason: "CrashLoopBackOff" } },
      lastState: { terminated: { exitCode: 1, reason: "Error" } },
    });
    expect(node.pod("web")?.status?.phase).toBe("Running");
  });

  test("lose their backoff after ten minutes without a crash", () => {
    const rarely = behaviour("rarely", { exitsAfterUs: 700_000_000, exitCode: 1 });
    const node = started(new TestNode({ behaviours: [rarely] }), "web", { containers: [container("app", "rarely")] });
    for (let n = 1; n < 5; n++) {
      node.run(710);
      expect(node.status("web")?.restartCount).toBe(n);
    }
    expect(node.noted("kubelet/sync/crash-loop-back-off")).toBe(0);
    expect(node.noted("kubelet/sync/back-off-forgotten")).toBe(3);
  });

  test("keep their restart count when kubelet, runtime or host restart, and when the runtime has lost them", () => {
    const once = behaviour("twice", { exitsAfterUs: 1_000_000, exitCode: 1, exitsTimes: 2 });
    const node = started(new TestNode({ behaviours: [once] }), "web", { containers: [container("app", "twice")] });
    node.run(30);
    expect(node.status("web")?.restartCount).toBe(2);
    node.restart("kubelet");
    node.restart("runtime");
    node.run(30);
    expect(node.status("web")?.restartCount).toBe(3);
    node.restartHost();
    node.run(30);
    expect(node.status("web")?.restartCount).toBe(4);
    node.crash("kubelet");
    node.runtime.disk = { ...node.runtime.disk, containers: [], sandboxes: [] };
    node.restart("runtime");
    node.boot("kubelet");
    node.run(30);
    expect(node.status("web")).toMatchObject({ restartCount: 5, ready: true });
    // A power failure takes the last records of the runtime.
    const { containers } = node.runtime.disk;
    node.runtime.disk = { ...node.runtime.disk, containers: containers.map((one) => ({ ...one, attempt: 0 })) };
    node.restartHost();
    node.run(30);
    expect(node.status("web")).toMatchObject({ restartCount: 6, ready: true });
  });

  test("whose image is missing show ErrImagePull, then ImagePullBackOff, and try again after 10, 20, … s", () => {
    const node = started(new TestNode({ behaviours: [MISSING] }), "web", { containers: [container("app", "missing")] });
    expect(node.status("web")?.state?.waiting?.reason).toBe("ImagePullBackOff");
    const pulls = node.noted("runtime/image/missing");
    node.run(10);
    expect(node.noted("runtime/image/missing")).toBe(pulls + 1);
    node.run(15);
    expect(node.noted("runtime/image/missing")).toBe(pulls + 1);
    node.run(6);
    expect(node.noted("runtime/image/missing")).toBe(pulls + 2);
    expect(node.pod("web")?.status?.phase).toBe("Pending");
  });

  test("pull an image that they get during the pull of another", () => {
    const node = started(new TestNode({ behaviours: [behaviour("app", { pullUs: 8_000_000 })] }), "web");
    const pod = node.pod("web")!;
    node.api.put({ ...pod, spec: { ...pod.spec, containers: [container("app", "other")] } } as Pod);
    node.flushApi();
    node.until(() => node.running("web").length > 0);
    expect(node.runtime.disk.images).toEqual(["app", "other"]);
  });

  test("do not pull an image again that was pulled for a container that has changed meanwhile", () => {
    const node = new TestNode({ behaviours: [behaviour("app", { pullUs: 8_000_000 })] });
    const pod = started(node, "web", { containers: [container("a", "app"), container("b", "app")] }).pod("web")!;
    node.api.put({
      ...pod,
      spec: { ...pod.spec, containers: [container("a", "other"), container("b", "app")] },
    } as Pod);
    node.flushApi();
    node.until(() => node.running("web").length === 2);
    expect(node.noted("runtime/image/pulled")).toBe(2);
  });

  test("start although another one cannot, unless that is an init container", () => {
    const node = new TestNode({ behaviours: [MISSING] });
    node.addPod("web", { containers: [container("app", "missing"), container("b", "good")] });
    node.addPod("init", { initContainers: [container("i", "missing")] });
    node.flushApi();
    node.run(10);
    expect(node.running("web").map((one) => one.container)).toEqual(["b"]);
    expect(node.containers("init")).toEqual([]);
    expect(node.status("init")?.state?.waiting?.reason).toBe("PodInitializing");
  });

  test("restart alone for a new image, and with rkt together with their pod", () => {
    for (const [name, expected] of [
      ["docker", [1, 0]],
      ["rkt", [1, 1]],
    ] as const) {
      const node = new TestNode({ runtime: name });
      started(node, "web", { containers: [container("app", "one"), container("b", "same")] });
      const pod = node.pod("web")!;
      node.api.put({
        ...pod,
        spec: { ...pod.spec, containers: [container("app", "two"), container("b", "same")] },
      } as Pod);
      node.flushApi();
      node.run(10);
      expect(new Set(node.running("web").map(({ image }) => image))).toEqual(new Set(["two", "same"]));
      expect([node.status("web")?.restartCount, node.status("web", "b")?.restartCount]).toEqual(expected);
    }
  });

  test("restart for a new image under policy Never, and after a failed probe although they exit with 0", () => {
    const node = started(new TestNode(), "web", { restartPolicy: "Never" });
    const pod = node.pod("web")!;
    node.api.put({ ...pod, spec: { ...pod.spec, containers: [container("app", "other")] } } as Pod);
    node.flushApi();
    expect(node.run(5).running("web")).toMatchObject([{ image: "other", attempt: 1 }]);

    const livenessProbe = { periodSeconds: 1, failureThreshold: 1 };
    const probed = (restartPolicy: "OnFailure" | "Never") =>
      started(new TestNode({ behaviours: [behaviour("app", { hangsAfterUs: 2_000_000 })] }), "web", {
        restartPolicy,
        containers: [container("app", "app", { livenessProbe })],
      }).run(1);
    expect(probed("OnFailure").status("web")).toMatchObject({
      restartCount: 1,
      lastState: { terminated: { exitCode: 0 } },
    });
    expect(probed("Never").pod("web")?.status?.phase).toBe("Succeeded");
  });

  test("restart alone after a crash, and with rkt together with their pod after the backoff", () => {
    for (const [name, others] of [
      ["docker", false],
      ["containerd", false],
      ["rkt", true],
    ] as const) {
      const node = new TestNode({ runtime: name, behaviours: [CRASHES] });
      started(node, "web", { containers: [container("app", "crashes"), container("b", "same")] });
      node.run(60);
      const counts = [node.status("web")!.restartCount, node.status("web", "b")!.restartCount];
      expect(counts[0]).toBe(3);
      expect(counts[1]).toBe(others ? 3 : 0);
    }
  });

  test("are created again when the first creation has hung for two minutes (containerd#4604)", () => {
    const stalls = behaviour("stalls", { createStalls: 1 });
    const node = started(new TestNode({ runtime: "containerd", behaviours: [stalls] }), "web", {
      containers: [container("app", "stalls")],
    });
    node.run(150);
    expect(node.status("web")).toMatchObject({ ready: true, restartCount: 0 });
  });
});

describe("init containers and sidecars", () => {
  test("init containers run one after another, before the main containers", () => {
    const node = new TestNode({ behaviours: [DONE] });
    const initContainers = [container("i1", "done"), container("i2", "done")];
    started(node, "web", { initContainers });
    node.run(10);
    const order = node.containers("web").map((one) => [one.container, one.startedAt, one.finishedAt] as const);
    expect(order.map(([name]) => name)).toEqual(["i1", "i2", "app"]);
    expect(order[1]![1]).toBeGreaterThanOrEqual(order[0]![2]);
    expect(order[2]![1]).toBeGreaterThanOrEqual(order[1]![2]);
    expect(node.isReady("web")).toBe(true);
  });

  test("sidecars stop at once if the last container was killed for a missing image, and exited with 0", () => {
    const crashesOnce = behaviour("app", { exitsAfterUs: 1_000_000, exitCode: 1, exitsTimes: 1 });
    const node = new TestNode({ behaviours: [crashesOnce, MISSING] });
    const initContainers = [container("side", "side", { restartPolicy: "Always" })];
    const pod = started(node, "web", { restartPolicy: "OnFailure", initContainers }).pod("web")!;
    expect(node.running("web")).toMatchObject([{ container: "side" }, { container: "app", attempt: 1 }]);
    node.api.put({ ...pod, spec: { ...pod.spec, containers: [container("app", "missing")] } } as Pod);
    node.flushApi();
    // Otherwise the watch event of the new status would begin the next sync.
    node.api.isDown = true;
    expect(node.run(3).running("web")).toEqual([]);
  });

  test("an init container that fails is restarted, or fails the pod under restart policy Never", () => {
    const node = new TestNode({ behaviours: [CRASHES] });
    node.addPod("again", { initContainers: [container("i", "crashes")] });
    node.addPod("never", { restartPolicy: "Never", initContainers: [container("i", "crashes")] });
    node.flushApi();
    node.run(60);
    expect(node.status("again", "i")?.restartCount).toBe(3);
    expect(node.pod("again")?.status?.phase).toBe("Pending");
    expect(node.pod("never")?.status?.phase).toBe("Failed");
    expect([...node.containers("again"), ...node.containers("never")].some((one) => one.container === "app")).toBe(
      false,
    );
  });

  test("a sidecar starts before the main containers, is restarted when it ends, and stops after them", () => {
    const node = new TestNode({ behaviours: [behaviour("side", { exitsAfterUs: 8_000_000, exitsTimes: 1 })] });
    const initContainers = [container("s", "side", { restartPolicy: "Always" }), container("i", "done")];
    started(node, "web", { initContainers: [initContainers[0]!] });
    expect(node.containers("web").map((one) => one.container)).toEqual(["s", "app"]);
    node.run(10);
    expect(node.status("web", "s")?.restartCount).toBe(1);
    expect(node.status("web")?.restartCount).toBe(0);
    remove(node, "web");
    node.until(() => node.running("web").length === 1);
    expect(node.running("web")[0]?.container).toBe("s");
    node.run(3);
    expect(node.pod("web")).toBeNull();
  });

  test("a pod ends although its sidecars still run", () => {
    const node = new TestNode({ behaviours: [DONE] });
    const initContainers = [container("s", "side", { restartPolicy: "Always" })];
    started(node, "job", { restartPolicy: "Never", initContainers, containers: [container("app", "done")] });
    node.run(40);
    expect(node.pod("job")?.status?.phase).toBe("Succeeded");
    expect(node.running("job")).toEqual([]);
  });

  test("an init container whose program fails only at first succeeds in the end", () => {
    const flaky = behaviour("flaky", { exitsAfterUs: 1_000_000, exitCode: 1, exitsTimes: 2 });
    const node = started(new TestNode({ behaviours: [flaky] }), "web", { initContainers: [container("i", "flaky")] });
    node.run(20);
    expect(node.status("web", "i")).toMatchObject({ restartCount: 2, state: { terminated: { exitCode: 0 } } });
    expect(node.isReady("web")).toBe(true);
  });

  const sidecars = (image: string) => ["s1", "s2"].map((name) => container(name, image, { restartPolicy: "Always" }));
  const endsOf = (node: TestNode, name: string) => node.containers(name).map(({ finishedAt }) => finishedAt);

  test("the sidecars of a pod that has finished stop in reverse order", () => {
    const spec = { initContainers: sidecars("side"), containers: [container("app", "done")] };
    const node = started(new TestNode({ behaviours: [DONE] }), "job", { ...spec, restartPolicy: "Never" }).run(5);
    const [first, second] = endsOf(node, "job");
    expect(first! - second!).toBeGreaterThanOrEqual(100_000);
  });

  test("sidecars do not wait for each other after the grace period", () => {
    const spec = { initContainers: sidecars("stubborn"), containers: [container("app", "stubborn")] };
    const node = started(new TestNode({ behaviours: [STUBBORN] }), "web", spec);
    remove(node, "web", 3);
    expect(node.until(() => node.running("web").length === 0)).toBeCloseTo(5, 1);
  });

  test("a pod stays initialized when its sandbox is lost before its main container starts", () => {
    const spec = { initContainers: [container("i", "done")], containers: [container("app", "missing")] };
    const node = started(new TestNode({ behaviours: [DONE, MISSING] }), "web", spec);
    node.restartHost();
    node.until(() => node.status("web", "i")?.restartCount === 1);
    expect(node.status("web", "i")?.ready).toBe(false);
    expect(node.pod("web")?.status?.conditions?.find(({ type }) => type === "Initialized")?.status).toBe("True");
  });

  test("all of them run again in a new sandbox", () => {
    const node = new TestNode({ behaviours: [DONE] });
    started(node, "web", { initContainers: [container("i", "done")] });
    node.run(10);
    node.restartHost();
    node.run(20);
    expect(node.status("web", "i")?.restartCount).toBe(1);
    expect(node.status("web")?.restartCount).toBe(1);
    expect(node.isReady("web")).toBe(true);
  });
});

describe("probes", () => {
  const http = { httpGet: { port: 80 } };

  test("make a pod ready when readiness passes, and check liveness only after startup has passed", () => {
    const slow = behaviour("slow", { startsAfterUs: 25_000_000, readyAfterUs: 45_000_000 });
    const node = new TestNode({ behaviours: [slow] });
    const probes = { startupProbe: { ...http, failureThreshold: 30 }, livenessProbe: { ...http, periodSeconds: 1 } };
    started(node, "web", { containers: [container("app", "slow", { ...probes, readinessProbe: http })] });
    node.run(20);
    expect(node.status("web")).toMatchObject({ started: false, ready: false, restartCount: 0 });
    node.run(10);
    expect(node.status("web")).toMatchObject({ started: true, ready: false });
    node.run(20);
    expect(node.status("web")).toMatchObject({ started: true, ready: true, restartCount: 0 });
    expect(node.isReady("web")).toBe(true);
  });

  test("restart a container after three failures of liveness in a row", () => {
    const hangs = behaviour("hangs", { hangsAfterUs: 15_000_000 });
    const node = new TestNode({ behaviours: [hangs] });
    started(node, "web", { containers: [container("app", "hangs", { livenessProbe: http })] });
    node.run(31);
    expect(node.status("web")?.restartCount).toBe(0);
    node.run(15);
    expect(node.status("web")?.restartCount).toBe(1);
    expect(node.noted("kubelet/probe/liveness-kills")).toBe(1);
    expect(node.noted("kubelet/probe/timed-out")).toBeGreaterThanOrEqual(3);
  });

  test("have no result when the runtime ends meanwhile", () => {
    const hangs = behaviour("hangs", { hangsAfterUs: 15_000_000 });
    const node = new TestNode({ runtime: "containerd", behaviours: [hangs] });
    started(node, "web", { containers: [container("app", "hangs", { livenessProbe: http })] });
    node.until(() => node.noted("kubelet/probe/timed-out") === 2);
    node.run(9.5);
    node.crash("runtime");
    node.run(60);
    expect(node.noted("kubelet/probe/not-made")).toBe(1);
    expect(node.noted("kubelet/probe/liveness-kills")).toBe(0);
    node.boot("runtime");
    node.run(12);
    expect(node.noted("kubelet/probe/liveness-kills")).toBe(1);
  });

  test("kill a container whose startup probe never passes, but not one that is unready", () => {
    const never = behaviour("never", { startsAfterUs: 3_600_000_000 });
    const node = new TestNode({ behaviours: [never] });
    node.addPod("a", { containers: [container("app", "never", { startupProbe: http })] });
    node.addPod("b", { containers: [container("app", "never", { readinessProbe: http })] });
    node.flushApi();
    node.run(100);
    expect(node.status("a")?.restartCount).toBeGreaterThan(1);
    expect(node.status("b")).toMatchObject({ restartCount: 0, ready: false, started: true });
  });

  test("fail when an annotation says so, until the container restarts", () => {
    const node = new TestNode();
    const livenessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1, failureThreshold: 3 };
    const pod = node.addPod("web", { containers: [container("app", "app", { livenessProbe })] });
    const annotations = { "probes.seatrial/fail-seconds": "2-4,10-13" };
    node.api.put({ ...pod, metadata: { ...pod.metadata, annotations } });
    node.flushApi();
    expect(node.run(10).status("web")?.restartCount).toBe(0);
    expect(node.run(60).status("web")?.restartCount).toBe(1);
  });

  test("go on after a restart of the kubelet, if the container has passed a startup probe", () => {
    const probe = { tcpSocket: { port: 80 }, periodSeconds: 1 };
    const containers = [container("app", "hangs", { startupProbe: probe, livenessProbe: probe })];
    const hangs = behaviour("hangs", { hangsAfterUs: 30_000_000 });
    const node = started(new TestNode({ behaviours: [hangs] }), "web", { containers }).run(15);
    node.restart("kubelet");
    expect(node.run(25).status("web")?.restartCount).toBe(1);
  });

  test("begin after their initial delay", () => {
    const node = new TestNode();
    started(node, "web", {
      containers: [container("app", "app", { readinessProbe: { ...http, initialDelaySeconds: 20 } })],
    });
    node.run(10);
    expect(node.isReady("web")).toBe(false);
    node.run(7);
    expect(node.isReady("web")).toBe(true);
  });

  test("leave a ready pod ready when the kubelet restarts", () => {
    const node = new TestNode();
    const probes = { startupProbe: http, readinessProbe: http, livenessProbe: http };
    started(node, "web", { containers: [container("app", "app", probes)] });
    node.run(20);
    const before = readiness(node).length;
    node.restart("kubelet");
    node.run(60);
    expect(readiness(node).slice(before).every(Boolean)).toBe(true);
    expect(node.isReady("web")).toBe(true);
    expect(node.status("web")?.restartCount).toBe(0);
  });

  test("count as passed for startup when the kubelet restarts, even if they had not (kubernetes#142305)", () => {
    const node = new TestNode({ behaviours: [behaviour("never", { startsAfterUs: 3_600_000_000 })] });
    const startupProbe = { ...http, failureThreshold: 100 };
    started(node, "web", { containers: [container("app", "never", { startupProbe })] });
    node.run(20);
    expect([node.status("web")?.started, node.isReady("web")]).toEqual([false, false]);
    node.restart("kubelet");
    node.run(20);
    expect([node.status("web")?.started, node.isReady("web")]).toEqual([true, true]);
  });

  test("must pass again for a container that started less than ten seconds before the kubelet", () => {
    const node = new TestNode();
    started(node, "web", { containers: [container("app", "app", { readinessProbe: http })] });
    node.run(3);
    const before = readiness(node);
    expect(before.at(-1)).toBe(true);
    node.restart("kubelet");
    node.run(20);
    expect(readiness(node).slice(before.length)).toEqual([false, true]);
  });

  test("check liveness in periods that are counted from the pod's creation", () => {
    const hangs = behaviour("hangs", { hangsAfterUs: 1 });
    const late = new TestNode({ behaviours: [hangs], startUs: 4_000_000 }).run(60);
    const livenessProbe = { ...http, periodSeconds: 10, failureThreshold: 1 };
    started(late, "web", { containers: [container("app", "hangs", { livenessProbe })] });
    late.run(4);
    expect(late.noted("kubelet/probe/timed-out")).toBe(0);
    late.run(2.5);
    expect(late.noted("kubelet/probe/timed-out")).toBe(1);
  });
});

test.each(["createUs", "startUs"])("a call that times out (%s) may have succeeded, so the kubelet relists", (slow) => {
  const node = new TestNode({ [slow]: 4_000_000 }, { runtimeRequestTimeoutUs: 3_000_000 }).run(1);
  const lists = node.noted("kubelet/runtime/relisted");
  started(node, "web");
  expect(node.noted("kubelet/runtime/call-timed-out")).toBe(1);
  expect(node.noted("kubelet/runtime/relisted")).toBe(lists + 1);
});

describe("a pod that is being deleted", () => {
  test("ends an init container that was created again and never started", () => {
    const node = new TestNode({ startUs: 2_000_000 });
    const initContainers = [container("one", "app"), container("two", "app")];
    started(node, "web", { restartPolicy: "OnFailure", initContainers }).restartHost();
    node.until(() => node.containers("web").some(({ attempt }) => attempt === 1));
    node.crash("kubelet");
    remove(node, "web");
    node.boot("kubelet");
    node.until(() => node.pod("web")?.status?.phase === "Failed");
    expect(node.pod("web")?.status?.initContainerStatuses?.[0]?.state?.terminated?.exitCode).toBe(137);
  });

  test("stays started and ready until it stops, even with a startup probe", () => {
    const node = new TestNode({ behaviours: [STUBBORN] });
    const probes = { startupProbe: { httpGet: { port: 80 } }, readinessProbe: { httpGet: { port: 80 } } };
    started(node, "web", { containers: [container("app", "stubborn", probes)] });
    node.run(20);
    remove(node, "web", 20);
    node.run(15);
    expect(node.status("web")).toMatchObject({ started: true, ready: true });
    expect(node.isReady("web")).toBe(true);
  });

  test("has not terminated before a sandbox that was on its way has been stopped", () => {
    const node = new TestNode();
    node.addPod("web");
    node.flushApi();
    node.until(() => node.runtime.state!.operations.some(({ request }) => request.kind === "runPodSandbox"));
    remove(node, "web");
    node.until(() => node.noted("kubelet/worker/terminated") > 0);
    expect(node.runtime.disk.sandboxes).toMatchObject([{ state: "notReady" }]);
  });

  test("has at least two seconds to stop", () => {
    const node = started(new TestNode({ behaviours: [STUBBORN] }), "web", {
      containers: [container("app", "stubborn")],
    });
    remove(node, "web", 1);
    node.run(1.5);
    expect(node.running("web")).toHaveLength(1);
    node.run(1);
    expect(node.running("web")).toHaveLength(0);
  });
});

test("a pod past its active deadline is unready at once, and Failed when nothing of it runs", () => {
  const node = started(new TestNode({ behaviours: [STUBBORN] }), "web", {
    activeDeadlineSeconds: 10,
    terminationGracePeriodSeconds: 8,
    containers: [container("app", "stubborn")],
  });
  node.run(8);
  expect(node.pod("web")?.status?.phase).toBe("Running");
  expect(node.pod("web")?.status?.conditions?.find(({ type }) => type === "Ready")).toMatchObject({
    status: "False",
    reason: "PodFailed",
  });
  node.run(8);
  expect(node.pod("web")?.status).toMatchObject({
    phase: "Failed",
    reason: "DeadlineExceeded",
    message: "Pod was active on the node longer than the specified deadline",
  });
});

describe("a container's own restart policy", () => {
  const ends = (exitCode: number) => behaviour("ends", { exitsAfterUs: 1_000_000, exitCode, exitsTimes: 1 });
  const restarts = (exitCode: number, more: Partial<Container>, restartPolicy: "Always" | "Never") =>
    started(new TestNode({ behaviours: [ends(exitCode)] }), "web", {
      restartPolicy,
      containers: [container("app", "ends", more), container("other", "app")],
    }).run(30);

  test("takes precedence over the pod's", () => {
    expect(restarts(1, { restartPolicy: "OnFailure" }, "Never").status("web")?.restartCount).toBe(1);
    const node = restarts(1, { restartPolicy: "Never" }, "Always");
    expect(node.status("web")?.restartCount).toBe(0);
    expect(node.pod("web")?.status?.phase).toBe("Running");
  });

  test("may depend on the exit code", () => {
    const rule = (operator: "In" | "NotIn") =>
      ({
        restartPolicy: "Never",
        restartPolicyRules: [{ action: "Restart", exitCodes: { operator, values: [42] } }],
      }) as const;
    expect(restarts(42, rule("In"), "Never").status("web")?.restartCount).toBe(1);
    expect(restarts(42, rule("NotIn"), "Never").status("web")?.restartCount).toBe(0);
    expect(restarts(1, rule("NotIn"), "Never").status("web")?.restartCount).toBe(1);
  });

  test("restarts all containers without their hooks and grace period", () => {
    const rules = [{ action: "RestartAllContainers", exitCodes: { operator: "In", values: [42] } }] as const;
    const node = started(new TestNode({ behaviours: [ends(42), STUBBORN] }), "web", {
      containers: [
        container("app", "ends", { restartPolicy: "Never", restartPolicyRules: rules }),
        container("b", "stubborn", { lifecycle: { preStop: { sleep: { seconds: 20 } } } }),
      ],
    });
    expect(node.run(10).status("web", "b")?.restartCount).toBe(1);
    expect(node.noted("kubelet/hook/pre-stop")).toBe(0);
  });

  test("ends the pod without another sandbox when its sidecars have stopped", () => {
    const node = started(new TestNode({ behaviours: [CRASHES] }), "web", {
      initContainers: [container("s", "side", { restartPolicy: "Always" })],
      containers: [container("app", "crashes", { restartPolicy: "Never" })],
    });
    expect(node.pod("web")?.status?.phase).toBe("Failed");
    expect(node.noted("runtime/sandbox/started")).toBe(1);
  });

  test("counts a restart of all containers that begins while the pod still starts", () => {
    const rules = [{ action: "RestartAllContainers", exitCodes: { operator: "In", values: [42] } }] as const;
    const node = started(new TestNode({ behaviours: [ends(42)] }), "web", {
      restartPolicy: "Never",
      initContainers: [container("s", "ends", { restartPolicy: "Always", restartPolicyRules: rules })],
      containers: [container("app", "app", { lifecycle: { postStart: { sleep: { seconds: 10 } } } })],
    });
    expect(node.run(30).status("web")).toMatchObject({
      restartCount: 1,
      lastState: { terminated: { reason: "RestartingAllContainers" } },
    });
    expect(node.isReady("web")).toBe(true);
  });

  test("may restart all containers of the pod, beginning with the first init container", () => {
    const rules = [{ action: "RestartAllContainers", exitCodes: { operator: "In", values: [42] } }] as const;
    const node = started(new TestNode({ behaviours: [ends(42), DONE] }), "web", {
      restartPolicy: "Never",
      initContainers: [container("init", "done")],
      containers: [
        container("app", "ends", { restartPolicy: "Never", restartPolicyRules: rules }),
        container("b", "app"),
      ],
    });
    node.run(30);
    expect(["init", "app", "b"].map((name) => node.status("web", name)?.restartCount)).toEqual([1, 1, 1]);
    expect(node.isReady("web")).toBe(true);
    expect(node.pod("web")?.status?.conditions?.at(-1)).toMatchObject({
      type: "AllContainersRestarting",
      status: "False",
    });
  });
});

describe("restarts", () => {
  test("a restarted kubelet leaves running containers alone", () => {
    const node = started(new TestNode(), "web");
    const before = node.running("web");
    const writes = node.noted("kubelet/status/written");
    node.restart("kubelet");
    node.run(60);
    expect(node.running("web")).toEqual(before);
    expect(node.noted("kubelet/status/written")).toBe(writes);
  });

  test("a restarted kubelet stops pods that were deleted meanwhile, after its first list from the API", () => {
    const node = started(new TestNode(), "web");
    started(node, "kept");
    node.crash("kubelet");
    node.api.remove("pods", "default/web");
    node.flushApi();
    node.api.isDown = true;
    node.boot("kubelet");
    node.run(30);
    expect(node.running("web")).toHaveLength(1);
    node.api.isDown = false;
    node.run(90);
    expect(node.containers("web")).toEqual([]);
    expect(node.running("kept")).toHaveLength(1);
    expect(node.noted("kubelet/housekeeping/orphan")).toBe(1);
  });

  test("containers survive a restart of containerd, and are restarted after one of docker", () => {
    for (const [name, liveRestore, restarts] of [
      ["containerd", false, 0],
      ["docker", true, 0],
      ["docker", false, 1],
      ["rkt", false, 0],
    ] as const) {
      const node = started(new TestNode({ runtime: name, liveRestore }), "web");
      node.crash("runtime");
      node.run(20);
      node.boot("runtime");
      node.run(20);
      expect(node.status("web")).toMatchObject({ ready: true, restartCount: restarts });
      expect(node.running("web")).toHaveLength(1);
    }
  });

  test("a pod that is deleted while the runtime is down is stopped when the runtime is back", () => {
    const node = started(new TestNode({ runtime: "containerd" }), "web");
    node.crash("runtime");
    remove(node, "web");
    node.run(20);
    expect(node.pod("web")).not.toBeNull();
    node.boot("runtime");
    node.run(20);
    expect(node.pod("web")).toBeNull();
    expect(node.running("web")).toEqual([]);
  });

  longTest("exactly one container runs after the kubelet crashes between any two steps of its start", () => {
    for (let steps = 1; steps < 40; steps++) {
      const node = new TestNode({ runtime: steps % 2 === 0 ? "docker" : "containerd" });
      node.addPod("web");
      node.flushApi();
      const before = node.steps;
      node.until(() => node.steps === before + steps, 60);
      node.restart("kubelet");
      node.run(30);
      expect(node.running("web")).toHaveLength(1);
      expect(node.isReady("web")).toBe(true);
      remove(node, "web");
      node.run(20);
      expect([node.pod("web"), node.containers("web")]).toEqual([null, []]);
    }
  });

  longTest("exactly one container runs after the runtime crashes between any two steps of its start", () => {
    for (let steps = 1; steps < 40; steps++) {
      const node = new TestNode({ runtime: "containerd" });
      node.addPod("web");
      node.flushApi();
      const before = node.steps;
      node.until(() => node.steps === before + steps, 60);
      node.restart("runtime");
      node.run(40);
      expect(node.running("web")).toHaveLength(1);
      expect(node.isReady("web")).toBe(true);
    }
  });
});

describe("admission", () => {
  const request = (cpu: string, memory = "0") => ({ resources: { requests: { cpu, memory } } });

  test("rejects a pod that does not fit beside the others, and ignores pods that have ended", () => {
    const node = new TestNode({ behaviours: [DONE] });
    node.addPod("a", { containers: [container("app", "app", request("3"))] });
    node.addPod("b", { containers: [container("app", "app", request("2"))] });
    node.addPod("job", { restartPolicy: "Never", containers: [container("app", "done", request("1"))] });
    node.flushApi();
    node.run(10);
    expect(node.pod("b")?.status).toMatchObject({ phase: "Failed", reason: "OutOfcpu" });
    expect(node.pod("b")?.status?.message).toBe(
      "Pod was rejected: Node didn't have enough resource: cpu, requested: 2000, used: 3000, capacity: 4000",
    );
    expect(node.pod("a")?.status?.phase).toBe("Running");
    node.addPod("c", { containers: [container("app", "app", request("1"))] });
    node.flushApi();
    node.run(5);
    expect(node.pod("c")?.status?.phase).toBe("Running");
    expect(node.containers("b")).toEqual([]);
  });

  test("ignores pods that had ended before the kubelet restarted (kubernetes#105523)", () => {
    const node = new TestNode({ behaviours: [DONE] });
    node.addPod("job", { restartPolicy: "Never", containers: [container("app", "done", request("3"))] });
    node.flushApi();
    node.run(10);
    started(node, "web", { containers: [container("app", "app", request("3"))] });
    expect([node.pod("job")?.status?.phase, node.pod("web")?.status?.phase]).toEqual(["Succeeded", "Running"]);
    node.restart("kubelet");
    node.run(10);
    expect(node.pod("web")?.status?.phase).toBe("Running");
  });

  test("counts a terminating pod until it has stopped", () => {
    const node = started(new TestNode({ behaviours: [STUBBORN] }), "a", {
      containers: [container("app", "stubborn", request("4"))],
    });
    remove(node, "a", 20);
    node.run(5);
    node.addPod("b", { containers: [container("app", "app", request("1"))] });
    node.flushApi();
    node.run(5);
    expect(node.pod("b")?.status?.reason).toBe("OutOfcpu");
    node.run(15);
    node.addPod("c", { containers: [container("app", "app", request("1"))] });
    node.flushApi();
    node.run(5);
    expect(node.pod("c")?.status?.phase).toBe("Running");
  });

  test("allows 110 pods, and checks node selectors and taints", () => {
    const node = new TestNode({}, { allocatable: { cpu: "4", memory: "8Gi", pods: "2" }, labels: { disk: "ssd" } }).run(
      5,
    );
    node.addPod("ssd", { nodeSelector: { disk: "ssd" } });
    node.addPod("hdd", { nodeSelector: { disk: "hdd" } });
    node.addPod("last");
    node.addPod("more");
    node.flushApi();
    node.run(5);
    expect(["ssd", "hdd", "more"].map((name) => node.pod(name)?.status?.reason)).toEqual([
      undefined,
      "NodeAffinity",
      "OutOfpods",
    ]);
  });
});

describe("a critical pod", () => {
  const asking = (cpu: string) => ({ containers: [container("app", "app", { resources: { requests: { cpu } } })] });
  const critical = { priority: 2_000_000_000 };

  test("preempts no more pods than it needs, and starts when they have stopped", () => {
    const node = started(new TestNode({ behaviours: [STUBBORN] }), "small", asking("1"));
    started(node, "big", {
      terminationGracePeriodSeconds: 10,
      containers: [container("app", "stubborn", { resources: { requests: { cpu: "3" } } })],
    });
    node.addPod("critical", { ...critical, ...asking("2") });
    node.flushApi();
    node.run(5);
    expect([node.running("critical").length, node.running("big").length]).toEqual([0, 1]);
    node.run(10);
    expect([node.running("critical").length, node.running("small").length]).toEqual([1, 1]);
    expect(node.pod("big")?.status).toMatchObject({
      phase: "Failed",
      reason: "Preempting",
      message: "Preempted in order to admit critical pod",
    });
    expect(node.pod("big")?.status?.conditions?.at(-1)).toMatchObject({
      type: "DisruptionTarget",
      reason: "TerminationByKubelet",
      message: "Pod was preempted by Kubelet to accommodate a critical pod.",
    });
  });

  test("is rejected if only critical pods could make room", () => {
    const node = started(new TestNode(), "first", { ...critical, ...asking("4") });
    started(node, "second", { ...critical, ...asking("2") });
    expect(node.pod("second")?.status?.reason).toBe("UnexpectedAdmissionError");
    expect(node.running("first")).toHaveLength(1);
  });
});

describe("eviction", () => {
  const uses = (image: string, mib: number) => behaviour(image, { memoryBytes: mib * MIB });
  const requests = (memory: string) => ({ resources: { requests: { memory } } });

  test("ends one pod at a time, and first the one that uses most above its request", () => {
    const node = new TestNode(
      { behaviours: [uses("small", 100), uses("big", 400), uses("asked", 600)] },
      { capacity: { cpu: "4", memory: "1400Mi", pods: "110" } },
    );
    node.addPod("small", { containers: [container("app", "small")] });
    node.addPod("big", { containers: [container("app", "big")] });
    node.addPod("asked", { containers: [container("app", "asked", requests("600Mi"))] });
    node.flushApi();
    node.run(25);
    expect(node.pod("big")?.status).toMatchObject({ phase: "Failed", reason: "Evicted" });
    expect(node.pod("big")?.status?.conditions?.at(-1)).toMatchObject({
      type: "DisruptionTarget",
      reason: "TerminationByKubelet",
    });
    expect([node.running("small").length, node.running("asked").length, node.running("big").length]).toEqual([1, 1, 0]);
    expect(node.noted("kubelet/eviction/evicted")).toBe(1);
  });

  test("reports memory pressure at once and for five minutes, and meanwhile rejects pods without requests", () => {
    const node = new TestNode(
      { behaviours: [uses("big", 700)] },
      { capacity: { cpu: "4", memory: "1000Mi", pods: "110" } },
    );
    node.addPod("big", { containers: [container("app", "big")] });
    node.flushApi();
    const pressure = () => node.api.get<Node>("nodes", "node-1")!.status?.conditions?.[0]?.status;
    node.run(25);
    expect(pressure()).toBe("True");
    started(node, "best-effort");
    expect(node.pod("best-effort")?.status).toMatchObject({ phase: "Failed", reason: "Evicted" });
    node.run(280);
    expect(pressure()).toBe("True");
    node.run(30);
    expect(pressure()).toBe("False");
  });

  test("spares critical pods", () => {
    const node = new TestNode(
      { behaviours: [uses("big", 900)] },
      { capacity: { cpu: "4", memory: "1000Mi", pods: "110" } },
    );
    started(node, "critical", { priority: 2_000_001_000, containers: [container("app", "big")] });
    node.run(60);
    expect(node.pod("critical")?.status?.phase).toBe("Running");
    expect(node.noted("kubelet/eviction/nothing-to-evict")).toBeGreaterThan(0);
  });
});

longTest("kubelet and runtime keep the contract of a machine", () => {
  const node = new TestNode({ behaviours: [CRASHES, DONE, STUBBORN, MISSING] });
  const probe = { httpGet: { port: 80 } };
  node.addPod("a", {
    initContainers: [container("i", "done")],
    containers: [container("app", "app", { readinessProbe: probe })],
  });
  node.addPod("b", { containers: [container("app", "crashes"), container("x", "missing")] });
  node.addPod("c", { restartPolicy: "Never", containers: [container("app", "done")] });
  node.flushApi();
  node.run(60);
  remove(node, "a");
  node.restart("runtime");
  node.run(60);
  expect(contractBreach(kubelet, node.contractCase("kubelet") as never)).toBeNull();
  expect(contractBreach(runtime, node.contractCase("runtime") as never)).toBeNull();
  expect(mapGet(node.kubelet.state!.workers, "uid-b")?.phase).toBe("sync");
});

describe("a node whose block of addresses comes from a controller", () => {
  const ready = (node: TestNode) =>
    node.api.get<Node>("nodes", "node-1")?.status?.conditions?.find(({ type }) => type === "Ready");
  const withBlock = (node: TestNode, podCIDR: string) => {
    const own = node.api.get<Node>("nodes", "node-1")!;
    node.api.put({ ...own, spec: { ...own.spec, podCIDR, podCIDRs: [podCIDR] } } as Node);
    node.flushApi();
  };

  test("is not ready until it has one, and meanwhile starts only pods on the host's network", () => {
    const node = new TestNode({ podCIDR: "" }, { podCIDR: "" });
    started(node, "a");
    started(node, "b", { hostNetwork: true });
    expect(node.api.get<Node>("nodes", "node-1")!.spec?.podCIDR).toBeUndefined();
    expect(ready(node)).toMatchObject({ status: "False", reason: "KubeletNotReady" });
    expect([node.running("a").length, node.running("b").length]).toEqual([0, 1]);
    withBlock(node, "10.244.7.0/24");
    node.run(5);
    expect(ready(node)?.status).toBe("True");
    expect(node.pod("a")?.status?.podIP).toBe("10.244.7.2");
  });

  test("stays ready when kubelet and runtime restart", () => {
    const node = new TestNode({ podCIDR: "" }, { podCIDR: "" });
    node.run(1);
    withBlock(node, "10.244.7.0/24");
    node.run(5);
    const since = ready(node)?.lastTransitionTime;
    node.restart("kubelet");
    node.run(15);
    node.restart("runtime");
    node.run(15);
    expect(ready(node)).toMatchObject({ status: "True", lastTransitionTime: since });
    expect(node.noted("kubelet/network/block-passed-on")).toBe(1);
  });
});
