/** Inputs for the garbage collector: graphs of owners and dependents. */
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { stubUid } from "../../cluster/system/stub-api.ts";
import { type Action, HOLD, propagation } from "../shared/features/lifecycle/actions.ts";
import { anyMember, type Member } from "../shared/features/lifecycle/owners.ts";
import { changeTime, deleting, inOrder, patching } from "./changes.ts";
import { ago, type Component, listOf } from "./component.ts";

const INDEXES = [0, 1, 2, 3];

const deletedWith = (...finalizers: string[]) => ({
  deletionTimestamp: ago(5),
  deletionGracePeriodSeconds: 0,
  finalizers,
});

/** Generates the deletion state of an object, or null if it is gone. */
function stage(isRoot: boolean): Arbitrary<object | null> {
  return weighted<object | null>(
    [isRoot ? 10 : 30, {}],
    [isRoot ? 2 : 5, { finalizers: [HOLD] }],
    [isRoot ? 4 : 1, null],
    [isRoot ? 5 : 2, deletedWith("foregroundDeletion")],
    [1, deletedWith("foregroundDeletion", HOLD)],
    [isRoot ? 2 : 1, deletedWith("orphan")],
    [1, deletedWith(HOLD)],
  );
}

/** An owner reference: the index of the owner, whether it blocks the owner's deletion, and its wrong fields. */
type Edge = readonly [owner: number, blocks: boolean, wrong: object];

/** Generates the references of the object at an index: mostly to earlier objects, and sometimes to close a cycle. */
function edges(at: number): Arbitrary<readonly Edge[]> {
  const others = INDEXES.filter((index) => index !== at);
  const owner = weighted(...others.map((index) => [index === at - 1 ? 8 : index < at ? 4 : 1, index] as const));
  const wrong = weighted<object>([14, {}], [1, { uid: "earlier" }], [1, { name: "misnamed" }]);
  const edge = fc.tuple(owner, weighted([3, true], [1, false]), wrong);
  const count = at === 0 ? weighted([7, 0], [1, 1]) : weighted([1, 0], [6, 1], [3, 2]);
  return fc.tuple(edge, edge, count).map(([one, two, n]) => (one[0] === two[0] ? [one] : [one, two]).slice(0, n));
}

function referenceOf(members: readonly Member[], [owner, blockOwnerDeletion, wrong]: Edge) {
  const { ref, manifest } = members[owner]!;
  const { apiVersion, kind } = manifest;
  const reference = { apiVersion, kind, name: ref.name, uid: stubUid(kind, ref.name), blockOwnerDeletion };
  return { ...reference, ...wrong, ...("uid" in wrong && { uid: `earlier-${ref.name}` }) };
}

/** Generates a change as a function of the graph's objects. */
const change: Arbitrary<(members: readonly Member[]) => Action> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.tuple(weighted([4, 0], [2, 1], [1, 2]), propagation).map(
      ([at, policy]) =>
        (members: readonly Member[]) =>
          deleting(members[at]!.ref, { propagation: policy }),
    ),
  },
  ...INDEXES.slice(1, 3).map((at) => ({
    weight: 1,
    arbitrary: edges(at).map((drawn) => (members: readonly Member[]) => {
      const ownerReferences = drawn.map((edge) => referenceOf(members, edge));
      return patching(members[at]!.ref, { metadata: { ownerReferences } });
    }),
  })),
);

/** Four objects of any scope that own each other. Some are gone or being deleted, and some references are wrong. */
export const GARBAGE_COLLECTOR: Component = {
  subject: {
    name: "an object with an owner or a finalizer",
    is: ({ metadata }) => metadata.ownerReferences !== undefined || metadata.finalizers !== undefined,
  },
  properties: [
    "workloads/lifecycle/collection-follows-policy",
    "workloads/lifecycle/garbage-goes-at-once",
    "workloads/gc-spares-live-owners",
    "workloads/orphans-are-kept",
  ],
  durationMs: 4100,
  inputs: fc
    .record({
      members: fc.tuple(...INDEXES.map((at) => anyMember(`part-${at + 1}`, at === 0))),
      parts: fc.tuple(...INDEXES.map((at) => fc.tuple(stage(at === 0), edges(at)))),
      later: listOf(fc.tuple(changeTime, change), 0, 2),
    })
    .map(({ members, parts, later }) => {
      const objects = parts.flatMap(([metadata, drawn], at): ManifestSpec[] => {
        if (metadata === null) return [];
        const owned = drawn.length > 0 && { ownerReferences: drawn.map((edge) => referenceOf(members, edge)) };
        const { manifest } = members[at]!;
        return [{ ...manifest, metadata: { ...(manifest["metadata"] as object), ...metadata, ...owned } }];
      });
      return { objects, workload: inOrder(later.map(([atMs, act]) => [atMs, act(members)])) };
    })
    .filter(({ objects }) => objects.some((object) => GARBAGE_COLLECTOR.subject.is(asKubeObject(object)))),
};
