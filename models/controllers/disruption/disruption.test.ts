import { describe, expect, test } from "vitest";
import type { Pod, PodDisruptionBudget, ReplicaSet } from "../../machinery/kinds/index.ts";
import { controllerReference, withMeta } from "../../machinery/meta.ts";
import { timeOf } from "../../machinery/time.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { replicaSet } from "../testing/objects.ts";
import { disruption } from "./index.ts";

function budget(spec: Partial<PodDisruptionBudget["spec"]>): PodDisruptionBudget {
  return {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: "web", namespace: "default" },
    spec: { selector: { matchLabels: { app: "web" } }, ...spec },
  };
}

function pod(name: string, owner: ReplicaSet, ready = true): Pod {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default", labels: { app: "web" }, ownerReferences: [controllerReference(owner)] },
    spec: { containers: [] },
    status: { phase: "Running", conditions: [{ type: "Ready", status: ready ? "True" : "False" }] },
  };
}

function harness(spec: Partial<PodDisruptionBudget["spec"]>, ready: number, replicas = 4) {
  const made = new ControllerHarness(disruption);
  const set = made.api.put(replicaSet("web", { replicas }));
  for (let i = 0; i < 4; i++) made.api.put(pod(`p${i}`, set, i < ready));
  made.api.put(budget(spec));
  made.settle();
  return made;
}
const status = (d: ReturnType<typeof harness>) =>
  d.api.get<PodDisruptionBudget>("poddisruptionbudgets", "default/web")!.status!;

describe("disruption", () => {
  test.each([
    [{ minAvailable: 3 }, 4, { expectedPods: 4, currentHealthy: 4, desiredHealthy: 3, disruptionsAllowed: 1 }],
    [{}, 4, { expectedPods: 0, currentHealthy: 4, desiredHealthy: 0, disruptionsAllowed: 0 }],
    [{ minAvailable: 3 }, 3, { expectedPods: 4, currentHealthy: 3, desiredHealthy: 3, disruptionsAllowed: 0 }],
    [{ minAvailable: "30%" }, 4, { expectedPods: 4, currentHealthy: 4, desiredHealthy: 2, disruptionsAllowed: 2 }],
    [{ maxUnavailable: 1 }, 4, { expectedPods: 4, currentHealthy: 4, desiredHealthy: 3, disruptionsAllowed: 1 }],
    [{ maxUnavailable: "30%" }, 2, { expectedPods: 4, currentHealthy: 2, desiredHealthy: 2, disruptionsAllowed: 0 }],
  ] as const)("%j with %i ready", (spec, ready, expected) => {
    expect(status(harness(spec, ready))).toMatchObject({ ...expected, observedGeneration: 1 });
  });

  test("the wanted size of the controller counts, not the number of pods", () => {
    expect(status(harness({ maxUnavailable: 1 }, 4, 6))).toMatchObject({
      expectedPods: 6,
      desiredHealthy: 5,
      disruptionsAllowed: 0,
    });
  });

  test("no disruption is allowed if the controller of a pod is unknown", () => {
    const d = harness({ maxUnavailable: 1 }, 4);
    d.api.put(
      withMeta(pod("stray", replicaSet("web")), {
        ownerReferences: [{ apiVersion: "x/v1", kind: "Thing", name: "t", uid: "t", controller: true }],
      }),
    );
    d.deliver();
    expect(d.run("default/web")).toMatchObject({ kind: "retry" });
    expect(status(d)).toMatchObject({
      disruptionsAllowed: 0,
      conditions: [
        { status: "False", reason: "SyncFailed", message: expect.stringMatching(/^found no controllers for pod "/) },
      ],
    });
  });

  test("a granted eviction counts until its effect is seen, for at most 2 min", () => {
    const d = harness({ minAvailable: 2 }, 4);
    d.api.edit<PodDisruptionBudget>("poddisruptionbudgets", "default/web", (one) => ({
      ...one,
      status: { ...one.status!, disruptionsAllowed: 1, disruptedPods: { p0: timeOf(d.wall) } },
    }));
    d.settle();
    expect(status(d)).toMatchObject({
      currentHealthy: 3,
      disruptionsAllowed: 1,
      disruptedPods: { p0: timeOf(d.wall) },
    });
    d.advance(121_000_000);
    d.settle();
    expect(status(d)).toMatchObject({ currentHealthy: 4, disruptionsAllowed: 2, disruptedPods: {} });
  });

  test("a decrement that the cache does not show yet is not overwritten", () => {
    const d = harness({ minAvailable: 2 }, 4);
    d.api.edit<PodDisruptionBudget>("poddisruptionbudgets", "default/web", (one) => ({
      ...one,
      status: { ...one.status!, disruptionsAllowed: 1, disruptedPods: { p0: timeOf(d.wall) } },
    }));
    d.api.edit<Pod>("pods", "default/p3", (one) => ({ ...one, status: { phase: "Running", conditions: [] } }));
    d.deliver("pods");
    expect(d.run("default/web")).toMatchObject({ kind: "retry" });
    expect(status(d).disruptedPods).toEqual({ p0: timeOf(d.wall) });
    d.settle();
    expect(status(d)).toMatchObject({ currentHealthy: 2, disruptionsAllowed: 0 });
  });

  test.each([
    ["EvictionByEvictionAPI", "False"],
    ["TerminationByKubelet", "True"],
  ])("after 2 min without a deletion, DisruptionTarget for %s is %s", (reason, expected) => {
    const d = harness({ minAvailable: 2 }, 4);
    d.api.edit<Pod>("pods", "default/p0", (one) => ({
      ...one,
      status: {
        ...one.status,
        conditions: [
          ...one.status!.conditions!,
          { type: "DisruptionTarget", status: "True", reason, lastTransitionTime: timeOf(d.wall) },
        ],
      },
    }));
    d.settle();
    d.advance(121_000_000);
    d.settle();
    expect(
      d.api.get<Pod>("pods", "default/p0")!.status!.conditions!.find(({ type }) => type === "DisruptionTarget")!.status,
    ).toBe(expected);
  });
});
