import { describe, expect, test } from "vitest";
import { type Loose, objectOf, podOf } from "../../cluster/testing.ts";
import { evictionTaintsFollowReadiness } from "./eviction-taints-follow-readiness.ts";
import { podGcTakesWhatIsDue } from "./pod-gc-takes-what-is-due.ts";
import { podReadinessFollowsNodes } from "./pod-readiness-follows-nodes.ts";
import { silentNodesBecomeUnknown } from "./silent-nodes-become-unknown.ts";
import { taintsFollowConditions } from "./taints-follow-conditions.ts";
import { deleting, nodeOf, TermStory } from "./testing.ts";
import { tolerationsLastTheirTime } from "./tolerations-last-their-time.ts";

const CONTROLLER = "node-lifecycle";
const QUICK = { nodeMonitorPeriodUs: 1_000_000, evictionIntervalUs: 2_000_000 };
const CONFLICT = { kind: "status", status: { status: "Failure", reason: "Conflict" } };
const UNREACHABLE = { key: "node.kubernetes.io/unreachable", effect: "NoExecute" };

function setsTaints(story: TermStory, node: Loose, taints: readonly Loose[]): string | null {
  const { resourceVersion } = story.cached(node).metadata;
  return story.asks("patch", node, { patch: { metadata: { resourceVersion }, spec: { taints } } }).violated;
}

describe("silent-nodes-become-unknown", () => {
  const story = () => new TermStory(silentNodesBecomeUnknown, CONTROLLER).put(nodeOf("a", "True"));
  const conditions = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"].map((type) => ({
    type,
    status: "Unknown",
  }));
  const marks = (run: TermStory) =>
    run.asks("update", { ...run.cached(nodeOf("a", "True")), status: { conditions } }).violated;
  const lease = objectOf("Lease", "a", { metadata: { namespace: "kube-node-lease" }, spec: { renewTime: "1" } });

  test("holds after the grace period, which a renewed lease starts again", () => {
    expect(marks(story().after(50))).toBeNull();
    expect(marks(story().after(30).put(lease).after(49))).toBe("marks node a as unknown 49000 ms after a sign of life");
  });

  test("violated when the condition of another writer is lost", () => {
    const status = { conditions: [{ type: "NetworkUnavailable", status: "True" }] };
    expect(
      marks(
        story()
          .put(nodeOf("a", "True", { status }))
          .after(60),
      ),
    ).toMatch(/its condition NetworkUnavailable/);
  });

  test("violated when a silent node stays ready", () => {
    expect(story().after(55).violated).toBeNull();
    expect(story().after(65).violated).toMatch(/^has not marked the silent node a as unknown/);
  });
});

describe("pod-readiness-follows-nodes", () => {
  const pod = podOf("web", { node: "a" });
  const story = () =>
    new TermStory(podReadinessFollowsNodes, CONTROLLER, QUICK)
      .put(nodeOf("a", "True"), nodeOf("b", "True"), pod)
      .after(5);
  const unready = podOf("web", { node: "a", ready: false });
  const marks = (run: TermStory) => run.asks("update", unready).violated;

  test("only the pods of a node that is or just was not ready may be marked", () => {
    expect(marks(story().put(nodeOf("a", "False")))).toBeNull();
    expect(marks(story().put(nodeOf("a", "False"), nodeOf("a", "True")))).toBeNull();
    expect(marks(story())).toBe("marks pod default/web as not ready, but its node a is ready");
  });

  test("a pod that is ready again is not marked again while its node stays as it is", () => {
    const failed = () => story().put(nodeOf("a", "False")).asks("update", unready).after(1).put(unready, pod).after(3);
    expect(marks(failed())).toMatch(/has not changed, and has no new pod$/);
    expect(marks(failed().put(podOf("new", { node: "a" })))).toBeNull();
  });

  test("a failure is still recent after several short pauses", () => {
    const paused = story().put(nodeOf("a", "False")).pauses(1).pauses(1).pauses(2);
    expect(marks(paused)).toBeNull();
  });

  test("violated when they stay ready", () => {
    expect(story().put(nodeOf("a", "False")).after(5).violated).toMatch(/^has not marked pod default\/web/);
  });

  test("a pod that its kubelet has made ready again must be marked when the node falls silent", () => {
    const failed = () => story().put(nodeOf("a", "False")).asks("update", unready).after(1).put(unready, pod).after(5);
    const silent = (response?: Loose) => failed().asks("update", nodeOf("a", "Unknown"), {}, response).after(1);
    expect(failed().violated).toBeNull();
    expect(silent().put(nodeOf("a", "Unknown"), unready).after(5).violated).toBeNull();
    expect(silent(CONFLICT).after(5).violated).toBeNull();
    expect(silent().put(nodeOf("a", "Unknown")).after(5).violated).toMatch(/^has not marked pod default\/web/);
  });

  test("a write that meets a conflict must be made again", () => {
    const tries = (response?: Loose) => story().put(nodeOf("a", "False")).asks("update", unready, {}, response);
    expect(tries().after(1).put(pod).after(5).violated).toBeNull();
    expect(tries(CONFLICT).after(1).put(pod).after(5).violated).toMatch(/^has not marked pod default\/web/);
  });
});

describe("taints-follow-conditions", () => {
  const cordon = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };
  const story = (spec: Loose) => new TermStory(taintsFollowConditions, CONTROLLER).put(nodeOf("a", "True", { spec }));
  const node = nodeOf("a", "True");

  test("a taint needs its cause, and those of others stay", () => {
    expect(setsTaints(story({ unschedulable: true }), node, [cordon])).toBeNull();
    expect(setsTaints(story({}), node, [cordon])).toMatch(/without a cause/);
    expect(setsTaints(story({ taints: [{ key: "mine", effect: "NoSchedule" }] }), node, [])).toMatch(/not its own/);
  });

  test("a sync that follows a timeout is based on the present cache", () => {
    const run = story({ unschedulable: true });
    setsTaints(run, node, [cordon]);
    run.put(nodeOf("a", "True", { spec: { unschedulable: true } }));
    expect(setsTaints(run.timesOut(), node, [cordon])).toBeNull();
  });

  test("violated when a taint is missing", () => {
    expect(story({ unschedulable: true, taints: [cordon] }).after(5).violated).toBeNull();
    expect(story({ unschedulable: true }).after(5).violated).toMatch(/^has not set the taint/);
  });
});

describe("eviction-taints-follow-readiness", () => {
  const story = (...states: readonly string[]) =>
    new TermStory(evictionTaintsFollowReadiness, CONTROLLER, QUICK)
      .put(...states.map((state, i) => nodeOf(`n${i}`, state)))
      .after(3);
  const first = nodeOf("n0", "Unknown");

  test("a lost node may be tainted, unless its small zone is partially disrupted", () => {
    expect(setsTaints(story("Unknown", "Unknown", "True"), first, [UNREACHABLE])).toBeNull();
    expect(setsTaints(story("Unknown", "Unknown", "Unknown", "True"), first, [UNREACHABLE])).toMatch(
      /3 of the 4 nodes/,
    );
    expect(setsTaints(story("True", "True"), first, [UNREACHABLE])).toMatch(/its Ready condition is True/);
  });

  test("a zone keeps the rate of the size at which it became partially disrupted", () => {
    const settings = { ...QUICK, largeClusterThreshold: 4, secondaryEvictionIntervalUs: 3_000_000 };
    const nodes = ["Unknown", "Unknown", "Unknown", "True"].map((state, i) => nodeOf(`n${i}`, state));
    const small = () => new TermStory(evictionTaintsFollowReadiness, CONTROLLER, settings).put(...nodes);
    const fifth = nodeOf("n4", "True");
    expect(setsTaints(small().put(fifth).after(3).remove(fifth).after(3), first, [UNREACHABLE])).toBeNull();
    expect(small().after(3).put(fifth).after(20).violated).toBeNull();
    const large = new TermStory(evictionTaintsFollowReadiness, CONTROLLER, settings).put(fifth, ...nodes.toReversed());
    expect(large.after(20).violated).toMatch(/^has not tainted any/);
  });

  test("a node counts as lost as soon as the controller makes it Unknown", () => {
    const run = () => story("Unknown", "Unknown", "True", "True");
    const third = nodeOf("n2", "Unknown");
    expect(setsTaints(run().put(third), first, [UNREACHABLE])).toBeNull();
    expect(setsTaints(run().asks("update", third).after(1).put(third), first, [UNREACHABLE])).toMatch(/3 of the 4/);
  });

  test("violated when it gets no taint, unless no node is ready", () => {
    expect(story("Unknown", "Unknown").after(10).violated).toBeNull();
    expect(story("Unknown", "True").after(10).violated).toMatch(/^has not tainted any of the lost nodes n0/);
  });

  test("each lost node that was deleted delays the next taint by one turn", () => {
    const run = story("Unknown", "True", "Unknown", "Unknown", "Unknown");
    for (const name of ["n2", "n3", "n4"]) run.remove(nodeOf(name, "Unknown"));
    expect(run.after(10).violated).toBeNull();
    expect(run.after(6).violated).toMatch(/^has not tainted any of the lost nodes n0/);
  });
});

describe("tolerations-last-their-time", () => {
  const tolerations = [{ key: UNREACHABLE.key, operator: "Exists", tolerationSeconds: 10 }];
  const pod = podOf("web", { node: "a", spec: { tolerations } });
  const tainted = nodeOf("a", "Unknown", { spec: { taints: [UNREACHABLE] } });
  const story = () => new TermStory(tolerationsLastTheirTime, "taint-eviction").put(pod, tainted);

  test("an eviction begins when the toleration ends, which a removed taint starts again", () => {
    expect(story().after(10).asks("get", pod).violated).toBeNull();
    const again = story().after(5).put(nodeOf("a", "True"), tainted).after(9);
    expect(again.asks("get", pod).violated).toMatch(/after 9000 of the 10000 ms/);
  });

  test("a pod that has taken the name of an exposed one may be read, but not evicted", () => {
    const successor = podOf("web", { node: "b", metadata: { uid: "successor" } });
    const read = () => story().after(5).put(successor).after(5).asks("get", successor);
    expect(read().violated).toBeNull();
    expect(read().asks("patch", successor).violated).toMatch(/tolerates all taints/);
  });

  test("violated when the pod stays, or goes without its condition", () => {
    expect(story().after(15).violated).toMatch(/^has not evicted pod default\/web/);
    expect(story().after(10).asks("get", pod).asks("delete", pod).violated).toMatch(/without the condition/);
  });
});

describe("pod-gc-takes-what-is-due", () => {
  const story = (...objects: readonly Loose[]) =>
    new TermStory(podGcTakesWhatIsDue, "pod-garbage-collector", { terminatedThreshold: 1 }).put(...objects);
  const removes = (run: TermStory, pod: Loose) =>
    run.asks("delete", pod, { options: { gracePeriodSeconds: 0 } }).violated;
  const finished = (name: string, second: number) =>
    podOf(name, { node: "a", phase: "Succeeded", metadata: { creationTimestamp: `2026-01-01T00:00:0${second}Z` } });
  const older = finished("older", 1);
  const newer = finished("newer", 2);
  const node = nodeOf("a", "True");

  test("the oldest finished pod goes", () => {
    expect(removes(story(node, older, newer), older)).toBeNull();
    expect(removes(story(node, older, newer), newer)).toMatch(/neither orphaned/);
  });

  test("the pod of a missing node goes after the quarantine", () => {
    expect(removes(story(older).after(40).asks("get", node), older)).toBeNull();
    expect(removes(story(older).after(39).asks("get", node), older)).toMatch(/39000 ms after its node went/);
  });

  test("the quarantine begins again after a node that was back for long enough", () => {
    const goneAgain = (seconds: number) => story(older).after(10).put(node).after(seconds).remove(node).after(5);
    expect(removes(goneAgain(30).asks("get", node), older)).toBeNull();
    expect(removes(goneAgain(70).asks("get", node), older)).toMatch(/ 5000 ms after its node went/);
  });

  test("the quarantine begins again after the API has shown the node", () => {
    const shown = () => story(older).after(40).asks("get", node, {}, { kind: "object", object: node });
    expect(removes(shown().after(40).asks("get", node), older)).toBeNull();
    expect(removes(shown().after(20).asks("get", node), older)).toMatch(/20000 ms after its node went/);
  });

  test("the quarantine begins again after a node that the informer never shows", () => {
    const run = story(older).after(70);
    run.harness.put(node).remove(node);
    expect(run.after(70).violated).toBeNull();
    expect(run.after(20).violated).toMatch(/whose node is gone/);
  });

  test("violated when a terminating pod without a node stays", () => {
    expect(story(deleting(podOf("web"))).after(25).violated).toMatch(/^has not removed the terminating pod/);
  });
});
