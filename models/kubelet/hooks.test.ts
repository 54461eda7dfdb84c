import { describe, expect, test } from "vitest";
import { contractBreach } from "../kernel/index.ts";
import type { Container, LifecycleHandler, PodStatus } from "../machinery/kinds/index.ts";
import { type Behaviour, DEFAULT_BEHAVIOUR, RUNTIME_DEFAULTS, runtime } from "../runtime/index.ts";
import { kubelet } from "./index.ts";
import { TestNode } from "./testing/test-node.ts";

const SECOND = 1_000_000;

function container(name: string, hooks: Container["lifecycle"], more: Partial<Container> = {}): Container {
  return { name, image: name, ...(hooks === undefined ? {} : { lifecycle: hooks }), ...more };
}

/** A node with a pod `web`, after 5 s. */
function nodeWith(
  containers: readonly Container[],
  behaviours: readonly (Partial<Behaviour> & { readonly image: string })[] = [],
  spec: object = {},
): TestNode {
  const node = new TestNode(runtime, {
    ...RUNTIME_DEFAULTS,
    podCIDR: "10.244.1.0/24",
    behaviours: behaviours.map((one) => ({ ...DEFAULT_BEHAVIOUR, ...one })),
  });
  node.addPod("web", { containers, ...spec });
  node.flushApi();
  return node.run(5);
}

function remove(node: TestNode, grace = 30): void {
  node.api.wall = node.now;
  node.api.deletePod("default/web", grace);
  node.flushApi();
}

const names = (node: TestNode) => node.running("web").map(({ container: name }) => name);

/** How long the pod's containers run after its deletion, in seconds. */
function stopsAfter(node: TestNode, grace?: number): number {
  remove(node, grace);
  return node.until(() => names(node).length === 0);
}

describe("a preStop hook", () => {
  test.each<[string, LifecycleHandler, Partial<Behaviour>, number]>([
    ["sleep", { sleep: { seconds: 5 } }, {}, 5.1],
    ["a command that sleeps", { exec: { command: ["sh", "-c", "sleep 3; sleep 0.5m && nginx -s quit"] } }, {}, 30.1],
    ["a command of a stated duration", { exec: { command: ["drain"] } }, { preStopUs: 7 * SECOND }, 7.1],
    ["a command that the image does not have", { exec: { command: ["sleep", "9"] } }, { commandsFail: true }, 0.1],
    ["a request", { httpGet: { path: "/quit", port: 80 } }, {}, 0.1],
    ["a request that takes time", { httpGet: { path: "/quit", port: 80 } }, { preStopUs: 4 * SECOND }, 4.1],
    ["a request to a program that hangs", { httpGet: { port: 80 } }, { hangsAfterUs: 1 }, 30.1],
  ])("delays the stop signal: %s", (_, preStop, behaviour, seconds) => {
    const node = nodeWith([container("app", { preStop })], [{ image: "app", ...behaviour }]);
    expect(stopsAfter(node)).toBeCloseTo(seconds, 1);
    expect(contractBreach(kubelet, node.contractCase("kubelet") as never)).toBeNull();
    expect(contractBreach(runtime, node.contractCase("runtime") as never)).toBeNull();
  });

  test("uses up the grace period, and a program that ignores the signal is killed at its end", () => {
    const stubborn = [{ image: "app", ignoresSigterm: true }];
    expect(stopsAfter(nodeWith([container("app", { preStop: { sleep: { seconds: 8 } } })], stubborn), 10)).toBeCloseTo(
      10,
      1,
    );
    // Two seconds are left in any case.
    expect(stopsAfter(nodeWith([container("app", { preStop: { sleep: { seconds: 30 } } })], stubborn), 10)).toBeCloseTo(
      12,
      1,
    );
  });

  test("runs once more when the grace period is shortened", () => {
    const node = nodeWith([container("app", { preStop: { sleep: { seconds: 20 } } })]);
    remove(node, 30);
    node.run(15);
    expect(stopsAfter(node, 8)).toBeCloseTo(8.1, 1);
    expect(node.noted("kubelet/hook/pre-stop")).toBe(2);
  });

  test("begins again with a kubelet that restarts", () => {
    const node = nodeWith([container("app", { preStop: { sleep: { seconds: 5 } } })]);
    remove(node);
    node.run(3);
    node.restart("kubelet");
    expect(node.until(() => names(node).length === 0)).toBeCloseTo(5.1, 1);
  });

  test("of a sidecar begins at once, and the sidecar still stops last", () => {
    const sidecar = container("proxy", { preStop: { sleep: { seconds: 6 } } }, { restartPolicy: "Always" });
    const quick = nodeWith([container("app", undefined)], [], { initContainers: [sidecar] });
    remove(quick);
    quick.run(1);
    expect(names(quick)).toEqual(["proxy"]);
    expect(quick.until(() => names(quick).length === 0)).toBeCloseTo(5.1, 1);
    const slow = nodeWith([container("app", { preStop: { sleep: { seconds: 10 } } })], [], {
      initContainers: [sidecar],
    });
    remove(slow);
    slow.run(9);
    expect(names(slow)).toEqual(["proxy", "app"]);
    expect(slow.until(() => names(slow).length === 0)).toBeCloseTo(1.2, 1);
  });

  test("also runs before a container is killed for its liveness probe, within the probe's grace period", () => {
    const livenessProbe = {
      httpGet: { port: 80 },
      periodSeconds: 1,
      failureThreshold: 9,
      terminationGracePeriodSeconds: 3,
    };
    const app = container("app", { preStop: { sleep: { seconds: 20 } } }, { livenessProbe } as Partial<Container>);
    const node = nodeWith([app], [{ image: "app", hangsAfterUs: 1 }]);
    node.until(() => node.noted("kubelet/probe/liveness-kills") === 1);
    expect(node.until(() => names(node).length === 0)).toBeCloseTo(3.1, 1);
  });
});

describe("a postStart hook", () => {
  test("holds up the readiness of its pod, and the containers after its own", () => {
    const node = nodeWith([container("app", { postStart: { sleep: { seconds: 10 } } }), container("next", undefined)]);
    expect(names(node)).toEqual(["app"]);
    expect(node.isReady("web")).toBe(false);
    node.run(7);
    expect(names(node)).toEqual(["app", "next"]);
    expect(node.isReady("web")).toBe(true);
  });

  test("that fails ends its container, which starts again with a backoff", () => {
    const postStart = { exec: { command: ["register", "me"] } };
    const node = nodeWith([container("app", { postStart })], [{ image: "app", commandsFail: true }]);
    expect(node.isReady("web")).toBe(false);
    node.run(60);
    expect(node.noted("kubelet/hook/post-start-failed")).toBeGreaterThan(2);
    expect(node.noted("kubelet/hook/post-start-failed")).toBeLessThan(6);
    const states = node.api.requests.flatMap((request) =>
      request.verb === "patch" && request.resource === "pods"
        ? [(request.patch as { status?: PodStatus }).status?.containerStatuses?.[0]?.state?.waiting]
        : [],
    );
    expect(states).toContainEqual({
      reason: "PostStartHookError",
      message: expect.stringContaining(
        'Exec lifecycle hook ([register me]) for Container "app" in Pod "web_default(uid-web)" failed - error: exec: "register"',
      ),
    });
  });

  test("that fails lets the next container start before its own starts again", () => {
    const app = container("app", { postStart: { exec: { command: ["sleep", "20"] } } });
    const node = nodeWith([app, container("next", undefined)], [{ image: "app", exitsAfterUs: 3 * SECOND }]);
    expect(names(node).sort()).toEqual(["app", "next"]);
  });

  test("that fails is reported before the pod is killed, even if a sidecar is slow to stop", () => {
    const app = container("app", { postStart: { exec: { command: ["register", "me"] } } });
    const sidecar = container("proxy", { preStop: { sleep: { seconds: 20 } } }, { restartPolicy: "Always" });
    const spec = { restartPolicy: "Never", initContainers: [sidecar] };
    const node = nodeWith([app], [{ image: "app", commandsFail: true }], spec);
    expect(names(node)).toEqual(["proxy"]);
    expect(node.status("web")?.state?.terminated).toBeDefined();
    expect(node.until(() => names(node).length === 0)).toBeLessThan(20);
  });

  test("by http fails while the program does not listen yet", () => {
    const app = container("app", { postStart: { httpGet: { path: "/warm", port: 80 } } });
    const node = nodeWith([app], [{ image: "app", startsAfterUs: SECOND }]);
    expect(node.noted("kubelet/hook/post-start-failed")).toBeGreaterThan(0);
    expect(node.isReady("web")).toBe(false);
  });

  test("is given up when the pod is deleted", () => {
    const node = nodeWith([container("app", { postStart: { exec: { command: ["sleep", "1000"] } } })]);
    expect(stopsAfter(node)).toBeCloseTo(0.1, 1);
  });
});

test("a hook with tcpSocket fails at once", () => {
  const hook = { tcpSocket: { port: 80 } };
  const slow = [{ image: "app", preStopUs: 4 * SECOND }];
  expect(stopsAfter(nodeWith([container("app", { preStop: hook })], slow))).toBeCloseTo(0.1, 1);
  const node = nodeWith([container("app", { postStart: hook })]);
  expect(names(node)).toEqual([]);
  expect(node.noted("kubelet/hook/post-start-failed")).toBe(2);
});
