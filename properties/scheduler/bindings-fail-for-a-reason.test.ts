import { expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { SELECTED_NODE_ANNOTATION, ZONE_LABEL } from "../../models/machinery/well-known.ts";
import { ClusterHarness, type Loose, objectOf, withMeta } from "../cluster/testing.ts";
import { bindingsFailForAReason } from "./bindings-fail-for-a-reason.ts";
import { nodeOf, pendingPod, queued, schedulerState } from "./testing.ts";

const NEEDLESS = "scheduler-1 gives up binding default/a to n1 without a reason";

const pod = pendingPod("a");
const claimFor = (node: string, resourceVersion = "5") =>
  objectOf("PersistentVolumeClaim", "c", {
    metadata: { resourceVersion, annotations: { [SELECTED_NODE_ANNOTATION]: node } },
    spec: {},
  });
const claim = claimFor("n1");
const claimRef = { namespace: "default", name: "c", uid: claim.metadata.uid };
const volume = objectOf("PersistentVolume", "v", { metadata: { resourceVersion: "5" }, spec: { claimRef } });

const cycles = (more: Loose) =>
  orderedMapFrom([["Pod-a", { queued: queued(pod)[1], node: "n1", toWrite: [], written: [], ...more }]]);

function stateWith({ nodes = [nodeOf("n1")], claims = [claim], volumes = [volume] }: Loose = {}): Loose {
  const state = schedulerState(nodes, [pod], {
    others: { persistentvolumeclaims: claims, persistentvolumes: volumes },
  });
  const calls = orderedMapFrom([["call", { tag: { of: "binding", uid: "Pod-a" } }]]);
  return { ...state, api: { ...state.api, calls }, config: { bindTimeoutUs: 600_000_000 } };
}

/** Starts a binding with a request, at 0 s. */
function started(cycle: Loose): ClusterHarness {
  const run = new ClusterHarness(bindingsFailForAReason, undefined, { "scheduler-1": stateWith() });
  return run.step("scheduler-1", { bindings: cycles(cycle) }, { kind: "timer", now: 0 } as Loose);
}

/** Gives up the wait for an object that was written, when the informers show these objects. */
function givenUp(written: Loose, shown: Loose, seconds = 1): string | null {
  return started({ phase: "writing", toWrite: [written] })
    .step("scheduler-1", { ...stateWith(), waiting: cycles({ written: [written] }) })
    .step("scheduler-1", stateWith(shown), { kind: "timer", now: seconds * 1e6 } as Loose).violated;
}

function answered(cycle: Loose, response: Loose, after: Loose = {}): string | null {
  const input: Loose = { kind: "receive", now: 1, message: { kind: "apiAnswer", id: "call", response } };
  return started(cycle).step("scheduler-1", { ...stateWith(), ...after }, input).violated;
}

const REFUSED = { kind: "status", status: { status: "Failure", reason: "Conflict", code: 409 } };

test("a wait ends at its timeout, or when its node is gone", () => {
  expect(givenUp(claim, {}, 599)).toBe(NEEDLESS);
  expect(givenUp(claim, {}, 600)).toBeNull();
  expect(givenUp(claim, { nodes: [] })).toBeNull();
});

test("a claim is given up if it is gone, or no longer names the node after the write", () => {
  expect(givenUp(claim, { claims: [] })).toBeNull();
  expect(givenUp(claim, { claims: [claimFor("", "6")] })).toBeNull();
  expect(givenUp(claim, { claims: [claimFor("", "4")] })).toBe(NEEDLESS);
});

test("a volume is given up if it is gone, released, or out of the node's reach", () => {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: ZONE_LABEL, operator: "In", values: ["b"] }] }];
  const elsewhere = { ...volume, spec: { claimRef, nodeAffinity: { required: { nodeSelectorTerms } } } };
  const released = { ...volume, spec: {} };
  expect(givenUp(volume, {})).toBe(NEEDLESS);
  for (const volumes of [[], [released], [elsewhere]]) expect(givenUp(volume, { volumes })).toBeNull();
  expect(givenUp(volume, { volumes: [withMeta(released, { resourceVersion: "4" })] })).toBe(NEEDLESS);
});

test("a write ends a binding only if it fails, or if the informers show an obstacle", () => {
  const writing = { phase: "writing", toWrite: [claim] };
  const done = { kind: "object", object: claim };
  expect(answered(writing, REFUSED)).toBeNull();
  expect(answered(writing, done)).toBe(NEEDLESS);
  expect(answered(writing, done, stateWith({ claims: [] }))).toBeNull();
});

test("a pod that was bound does not return to the queue", () => {
  const queue = { pods: orderedMapFrom([queued(pod)]) };
  const done = { kind: "object", object: pod };
  expect(answered({ phase: "binding" }, done)).toBeNull();
  expect(answered({ phase: "binding" }, REFUSED, { queue })).toBeNull();
  expect(answered({ phase: "binding" }, done, { queue })).toBe(NEEDLESS);
});
