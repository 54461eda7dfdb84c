/** Inputs for the garbage collector: graphs of owners and dependents. */
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { stubUid } from "../../cluster/system/stub-api.ts";
import { type Drawn, listOf, mixture, oneIn } from "../shared/draws.ts";
import { type Action, applying, deleting, HOLD, patching } from "../shared/features/lifecycle/actions.ts";
import { anyMember, type Member, referenceTo } from "../shared/features/lifecycle/owners.ts";
import { propagation } from "../shared/operations.ts";
import { overlay } from "../shared/overlay.ts";
import { changeTime, inOrder } from "./changes.ts";
import { ago, type Component, few } from "./component.ts";
import { allowingConnectionFaults, missingEvents } from "./connection-faults.ts";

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

/** A change as a function of the graph's objects. */
type Change = (members: readonly Member[]) => Action;

const deletion: Arbitrary<Change> = fc.tuple(weighted([4, 0], [2, 1], [1, 2]), propagation).map(
  ([at, policy]) =>
    (members) =>
      deleting(members[at]!.ref, { propagation: policy }),
);

function ownerChange(at: number): Arbitrary<Change> {
  return edges(at).map((drawn) => (members) => {
    const ownerReferences = drawn.map((edge) => referenceOf(members, edge));
    return patching(members[at]!.ref, { metadata: { ownerReferences } });
  });
}

const change = mixture([3, deletion], [1, ownerChange(1)], [1, ownerChange(2)]);

/** When objects get a transient owner. Its creation at 300 ms must have ended, so that its UID can be looked up. */
const ADOPTION_MS = 330;

/** A further object that is created and deleted during a run. */
interface Transient {
  readonly member: Member;
  readonly owners: readonly Edge[];
  /** The objects that get it as an owner, by index. */
  readonly dependents: readonly (readonly [at: number, blocks: boolean, otherOwners: readonly Edge[]])[];
  readonly deletedAtMs: number;
  readonly policy: Drawn<typeof propagation>;
}

/**
 * Generates a transient object. It is deleted before the collector can read it, soon after that read, or after a ping
 * has already restarted the watch.
 */
const transient: Arbitrary<Transient> = fc.record({
  member: anyMember("transient", true),
  owners: fc.oneof(fc.constant([]), edges(1)),
  dependents: few(
    fc
      .constantFrom(...INDEXES)
      .chain((at) => fc.tuple(fc.constant(at), weighted([3, true], [1, false]), fc.oneof(fc.constant([]), edges(at)))),
    ([at]) => at,
  ),
  deletedAtMs: fc.constantFrom(ADOPTION_MS, 370, 370, 700),
  policy: fc.oneof(fc.constant("Background"), propagation),
});

/** Returns the actions that create a transient object, make it the owner of its dependents, and delete it. */
function lifeOf(members: readonly Member[], { member, owners, dependents, deletedAtMs, policy }: Transient) {
  const referencesOf = (drawn: readonly Edge[]) => drawn.map((edge) => referenceOf(members, edge));
  const owned = owners.length > 0 ? { metadata: { ownerReferences: referencesOf(owners) } } : {};
  const adoptions = dependents.map(([at, blocks, otherOwners]) => {
    const ownerReferences = [referenceTo(member, blocks), ...referencesOf(otherOwners)];
    return [ADOPTION_MS, patching(members[at]!.ref, { metadata: { ownerReferences } })] as const;
  });
  return [
    [300, applying(overlay(member.manifest, owned))],
    ...adoptions,
    [deletedAtMs, deleting(member.ref, { propagation: policy })],
  ] as const;
}

/**
 * Four objects of any scope that own each other. Some are gone or being deleted, and some references are wrong.
 *
 * In a quarter of the runs, a fifth object is created and deleted while the events of its resource are delayed. The
 * watch then expires, so no informer ever shows that object, unless a finalizer keeps it until the next list.
 */
export const GARBAGE_COLLECTOR: Component = allowingConnectionFaults({
  subject: {
    name: "an object with an owner or a finalizer",
    is: ({ metadata }) => metadata.ownerReferences !== undefined || metadata.finalizers !== undefined,
  },
  durationMs: 4100,
  inputs: fc
    .record({
      members: fc.tuple(...INDEXES.map((at) => anyMember(`part-${at + 1}`, at === 0))),
      parts: fc.tuple(...INDEXES.map((at) => fc.tuple(stage(at === 0), edges(at)))),
      later: listOf(fc.tuple(changeTime, change), 0, 2),
      unobserved: oneIn(4, transient, null),
    })
    .map(({ members, parts, later, unobserved }) => {
      const objects = parts.flatMap(([metadata, drawn], at): ManifestSpec[] => {
        if (metadata === null) return [];
        const owned = drawn.length > 0 && { ownerReferences: drawn.map((edge) => referenceOf(members, edge)) };
        const { manifest } = members[at]!;
        return [{ ...manifest, metadata: { ...(manifest["metadata"] as object), ...metadata, ...owned } }];
      });
      const actions = later.map(([atMs, act]) => [atMs, act(members)] as const);
      if (unobserved === null) return { objects, workload: inOrder(actions) };
      const workload = inOrder([...actions, ...lifeOf(members, unobserved)]);
      return { objects, workload, ...missingEvents(290, unobserved.member.ref.resource) };
    })
    .filter(({ objects }) => objects.some((object) => GARBAGE_COLLECTOR.subject.is(asKubeObject(object)))),
});
