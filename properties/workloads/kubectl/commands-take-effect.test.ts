import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../../models/kernel/index.ts";
import { LAST_APPLIED_ANNOTATION as LAST_APPLIED } from "../../../models/machinery/well-known.ts";
import { type Loose, objectOf, ownedBy, podOf } from "../../cluster/testing.ts";
import { wrongField } from "./applied.ts";
import { commandsTakeEffect } from "./commands-take-effect.ts";

/** The violation of a command that succeeds after these requests, each with an object, a list or a reason as answer. */
function violated(command: Loose, ...exchanges: readonly (readonly [request: Loose, answer: Loose])[]): string | null {
  const violations: string[] = [];
  const monitor = commandsTakeEffect.monitor({ violate: (why: string) => violations.push(why) } as Loose);
  const process: Loose = { config: { kind: "kubectl" } };
  for (const [request, answer] of exchanges) {
    const work = { id: "q", command, stage: { kind: "object", index: 0 }, request };
    const state: Loose = {
      kind: "kubectl",
      api: { calls: mapSet(emptyOrderedMap(), "c", { tag: 0 }) },
      sessions: [{ work }],
    };
    const response =
      typeof answer === "string"
        ? { kind: "status", status: { status: "Failure", reason: answer } }
        : Array.isArray(answer)
          ? { kind: "list", items: answer, continue: "" }
          : { kind: "object", object: answer };
    monitor.onStep!(process, state, state, {
      kind: "receive",
      message: { kind: "apiAnswer", id: "c", response },
    } as Loose);
  }
  monitor.onReply!(process, "q", { kind: "done" } as Loose);
  return violations[0] ?? null;
}

const GET = { verb: "get" };
const LIST = { verb: "list" };
const patch = (body: Loose, type = "merge") => ({ verb: "patch", type, patch: body });
const node = (spec: Loose) => objectOf("Node", "node-1", { spec });

test("a drain cordons its node, evicts all pods but those of DaemonSets, and waits for them", () => {
  const pods = [podOf("a", { node: "node-1" }), podOf("b", { node: "node-1", owner: objectOf("DaemonSet", "log") })];
  const drain = (unschedulable: boolean, evicted: readonly string[], left: readonly Loose[]) =>
    violated(
      { kind: "drain", node: "node-1" },
      [patch({}), node({ unschedulable })],
      [LIST, pods],
      ...evicted.map((name) => [{ verb: "create", namespace: "default", name }, {}] as const),
      [LIST, left],
    );
  expect(drain(true, ["a"], [pods[1]])).toBeNull();
  expect(drain(false, ["a"], [])).toMatch(/has not cordoned/);
  expect(drain(true, [], [])).toMatch(/has not evicted pod default\/a/);
  expect(drain(true, ["a", "b"], [])).toMatch(/has evicted pod default\/b/);
  expect(drain(true, ["a"], pods)).toMatch(/has not waited for pod default\/a/);
});

test("a deletion waits if it is asked to, and a refused request is no success", () => {
  const deletion = [{ verb: "delete" }, podOf("a")] as const;
  expect(violated({ kind: "delete", name: "a", wait: true }, deletion, [GET, "NotFound"])).toBeNull();
  expect(violated({ kind: "delete", name: "a", wait: true }, deletion)).toMatch(/has not waited for a/);
  expect(violated({ kind: "scale" }, [patch({}), "Forbidden"])).toMatch(/failed with Forbidden/);
  expect(violated({ kind: "apply", objects: [podOf("a")] }, [GET, "NotFound"])).toMatch(/Pod a has failed/);
});

test("an undo restores the previous revision, and a new image or taint changes nothing else", () => {
  const template = (...images: string[]) => ({
    spec: { containers: images.map((image, i) => ({ name: `c${i}`, image })) },
  });
  const set = objectOf("DaemonSet", "log", { spec: { template: template("v3", "v3") } });
  const edit = (...images: string[]) => [patch({ spec: { template: template(...images) } }), set] as const;
  const revisions = [1, 2, 3].map((revision) =>
    objectOf("ControllerRevision", `r${revision}`, {
      metadata: ownedBy(set),
      revision,
      data: { spec: { template: template(`v${revision}`) } },
    }),
  );
  const undo = { kind: "rolloutUndo", resource: "daemonsets", toRevision: 0 };
  expect(violated(undo, [GET, set], [LIST, revisions], edit("v2"))).toBeNull();
  expect(violated(undo, [GET, set], [LIST, revisions], edit("v1"))).toMatch(/has not restored revision 2/);
  const setImage = { kind: "setImage", container: "c0", image: "v4" };
  expect(violated(setImage, [GET, set], edit("v4", "v3"))).toBeNull();
  expect(violated(setImage, [GET, set], edit("v4", "v4"))).toMatch(/just the container c0/);
  const [a, b] = ["a", "b"].map((key) => ({ key, effect: "NoSchedule" }));
  const taint = (taints: Loose) =>
    violated({ kind: "taint", add: [b], remove: [] }, [GET, node({ taints: [a] })], [patch({ spec: { taints } }), {}]);
  expect(taint([a, b])).toBeNull();
  expect(taint([b])).toMatch(
    'taints: expected [{"key":"a","effect":"NoSchedule"},{"key":"b","effect":"NoSchedule"}], got [{"key":"b","effect":"NoSchedule"}]',
  );
});

test("apply sets the fields of the manifest, deletes those that it has lost, and keeps all others", () => {
  const pod = (spec: Loose, applied?: Loose): Loose => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: "a",
      namespace: "default",
      annotations: applied && { [LAST_APPLIED]: JSON.stringify({ spec: applied }) },
    },
    spec,
  });
  const main = { name: "main", image: "v2" };
  const old = { name: "old" };
  const wanted = { containers: [main] };
  const live = pod(
    { nodeName: "n", containers: [{ ...main, image: "v1" }, old] },
    { containers: [{ name: "main" }, old] },
  );
  const wrong = (spec: Loose) => wrongField(pod(wanted), live, pod(spec, wanted));
  expect(wrong({ nodeName: "n", containers: [main] })).toBeNull();
  expect(wrong({ containers: [main] })).toBe('spec.nodeName: expected "n", got nothing');
  expect(wrong({ nodeName: "n", containers: [main, old] })).toBe(
    'spec.containers.old: expected nothing, got {"name":"old"}',
  );
  expect(wrong({ nodeName: "n", containers: [{ ...main, image: "v1" }] })).toBe(
    'spec.containers.main.image: expected "v2", got "v1"',
  );
});
