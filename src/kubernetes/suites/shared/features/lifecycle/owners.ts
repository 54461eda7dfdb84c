import { mostly, weighted } from "../../../../../engine/generators/arbitrary.ts";
import { onSend, outage } from "../../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../../engine/simulator/faults.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { WORKLOAD_KINDS } from "../../../../cluster/scenario/workload-plan.ts";
import { listOf, mixture, oneIn } from "../../draws.ts";
import { episodeStart, kubectl, type ObjectRef, refOf, workloadRef } from "../../episode.ts";
import { delayedWatchEvents } from "../../episodes/watch-delays.ts";
import { propagation } from "../../operations.ts";
import { overlay } from "../../overlay.ts";
import { manifest } from "../../workloads.ts";
import { type ClusterPart, type FeatureContext, type FeatureTable, joined } from "../feature.ts";
import { type Action, applying, deleting, hold, inSession, labelling, patching, release, sequence } from "./actions.ts";

/** A member of an ownership graph: an object that can own others, and be owned. */
export interface Member {
  readonly ref: ObjectRef;
  readonly manifest: ManifestSpec & { readonly apiVersion: string; readonly kind: string };
}

/** The kubectl session for adding and removing finalizers. Sharing one keeps those operations in order. */
const SESSION = 0;

export function member(apiVersion: string, kind: string, namespace: string, name: string, fields: object = {}): Member {
  const object = manifest(apiVersion, kind, namespace, name, fields);
  return { ref: refOf(object), manifest: object };
}

const UNUSED_VOLUME = {
  capacity: { storage: "1Gi" },
  accessModes: ["ReadOnlyMany"],
  storageClassName: "unused",
  hostPath: { path: "/part" },
};

/**
 * Generates an object for an ownership graph: mostly a ConfigMap, or a Secret for the root; occasionally an object in
 * another namespace, or a cluster-scoped one. A few have a finalizer that determines their propagation policy.
 */
export function anyMember(name: string, isRoot: boolean): Arbitrary<Member> {
  const plain = weighted(
    [isRoot ? 6 : 18, member("v1", "ConfigMap", "default", name)],
    [isRoot ? 12 : 2, member("v1", "Secret", "default", name)],
    [1, member("v1", "ConfigMap", "kube-public", name)],
    [1, member("v1", "PersistentVolume", "", name, { spec: UNUSED_VOLUME })],
  );
  return fc
    .tuple(plain, weighted<readonly string[]>([10, []], [1, ["orphan"]], [1, ["foregroundDeletion"]]))
    .map(([one, finalizers]) =>
      finalizers.length === 0 ? one : { ...one, manifest: overlay(one.manifest, { metadata: { finalizers } }) },
    );
}

/** Returns an owner reference whose UID is looked up when the operation that contains it is performed. */
export function referenceTo({ ref, manifest: { apiVersion, kind } }: Member, blocks: boolean) {
  const { resource, namespace, name } = ref;
  return { apiVersion, kind, name, uid: `uidOf/${resource}/${namespace}/${name}`, blockOwnerDeletion: blocks };
}

/**
 * Generates the owner references of the member at index `at`: mostly the previous member, so that chains are long, and
 * perhaps a second owner. A few references close a cycle, have a member's UID with a wrong name, or have a member's
 * name with the UID of an earlier object.
 */
function ownersFor(members: readonly Member[], at: number): Arbitrary<readonly ManifestSpec[]> {
  const to = (owners: readonly Member[]) =>
    fc.tuple(fc.constantFrom(...owners), mostly(true)).map(([owner, blocks]) => referenceTo(owner, blocks));
  const others = to(members.toSpliced(at, 1));
  if (at === 0) return weighted([7, 0], [1, 1]).chain((length) => listOf(others, length));
  const earlier = to(members.slice(0, at));
  return mixture([2, to([members[at - 1]!])], [1, earlier]).chain((first) =>
    mixture(
      [8, fc.constant([])],
      [4, earlier.map((second) => (second.uid === first.uid ? [] : [second]))],
      [1, others.map((second) => (second.uid === first.uid ? [] : [second]))],
      [1, fc.constant([{ ...first, name: "misnamed" }])],
      [1, others.map((second) => [{ ...second, uid: `earlier-${second.name}` }])],
    ).map((more) => [...more, first]),
  );
}

function settingOwners({ ref }: Member, owners: readonly ManifestSpec[]): Action {
  return patching(ref, { metadata: { ownerReferences: owners.length === 0 ? null : owners } });
}

function deletionOf({ ref }: Member): Arbitrary<Action> {
  return propagation.map((policy) => deleting(ref, { propagation: policy }));
}

function graphAction(members: readonly Member[]): Arbitrary<Action> {
  return fc.nat(members.length - 1).chain((at) => {
    const one = members[at]!;
    return fc.oneof(
      deletionOf(one),
      ownersFor(members, at).map((owners) => settingOwners(one, owners)),
      fc.constantFrom<Action>(
        applying(one.manifest),
        (atMs) => [hold(atMs, SESSION, one.ref)],
        (atMs) => [release(atMs, SESSION, one.ref)],
      ),
    );
  });
}

/**
 * Generates a race in which a user changes an object while the garbage collector's request to delete it is in flight.
 */
function rivalOf({ cast }: FeatureContext, members: readonly Member[]) {
  const change = fc.tuple(fc.constantFrom(...members), fc.boolean());
  return change.map(([owner, adopts]) => (atMs: number) => {
    const detail = "apiCall delete configmaps";
    const on = onSend("managerLeader", detail, 1, "before");
    const others = members.filter((one) => one !== owner).slice(-3);
    const changeOf = (one: Member) =>
      adopts ? settingOwners(one, [referenceTo(owner, true)]) : labelling(one.ref, { seen: "yes" });
    const workload = others.map((one, i) => ({ ...changeOf(one)(atMs)[0]!, session: i + 1, on }));
    const faults = cast.apiServers.map(
      (to): Fault => ({ kind: "clog", atMs, on, from: "managerLeader", to, messages: [detail], durationMs: 300 }),
    );
    return { workload, faults };
  });
}

/**
 * Generates faults in the garbage collector's view: it sees the dependents of one kind or their owners late, or it
 * restarts and sees them in any order.
 */
function viewFaults({ cast }: FeatureContext, atMs: number): Arbitrary<readonly Fault[]> {
  const late = (resource: string) => delayedWatchEvents(cast, resource, { atMs }, 1800);
  return weighted<readonly Fault[]>(
    [7, []],
    [6, late("configmaps")],
    [2, late("secrets")],
    [1, [outage("kill", { atMs }, "managerLeader", 100)]],
  );
}

/**
 * Generates four objects that own each other, some of them blocked by finalizers. Then one of the first two is deleted,
 * perhaps twice.
 */
export function family(context: FeatureContext, name: string, draw = anyMember): Arbitrary<ClusterPart> {
  const anyMembers = fc.tuple(...[1, 2, 3, 4].map((number) => draw(`${name}-${number}`, number === 1)));
  return fc
    .tuple(anyMembers, episodeStart(context, 8000), weighted([4, 0], [1, 1]))
    .chain(([members, atMs, target]) => {
      const deletions = listOf(deletionOf(members[target]!), 1, 2);
      // The first dependent stops blocking the deletion, or leaves its owner.
      const retreat = fc
        .constantFrom([], [referenceTo(members[target]!, false)])
        .map((owners) => settingOwners(members[target + 1]!, owners));
      const others = listOf(fc.oneof(graphAction(members), retreat), 0, 2);
      const actions = fc.tuple(deletions, others).map((lists) => lists.flat());
      return fc
        .record({
          owners: fc.tuple(...members.map((_, at) => ownersFor(members, at))),
          held: fc.tuple(...members.map(() => weighted([2, false], [1, true]))),
          changes: sequence(fc.constant(atMs + 1), SESSION, actions),
          view: viewFaults(context, atMs),
          rival: oneIn(4, rivalOf(context, members), null),
        })
        .map(({ owners, held, changes, view, rival }) => {
          const { workload = [], faults = [] } = rival?.(atMs) ?? {};
          const releasedAt = Math.min(context.chaosMs, changes.at(-1)!.atMs + 3000);
          return {
            objects: members.map(({ manifest }) => manifest),
            workload: [
              ...members.flatMap((one, at) =>
                owners[at]!.length === 0 ? [] : inSession(SESSION, settingOwners(one, owners[at]!)(atMs)),
              ),
              ...members.flatMap(({ ref }, at) => (held[at] ? hold(atMs, SESSION, ref) : [])),
              ...changes,
              ...workload,
              ...members.map(({ ref }) => release(releasedAt, SESSION, ref)),
            ],
            faults: [...view, ...faults],
          };
        });
    });
}

/** Objects of different scopes are created in any order, and all refer to the same owner, which has never existed. */
function strays(context: FeatureContext): Arbitrary<ClusterPart> {
  const ownerReferences = [{ apiVersion: "v1", kind: "Secret", name: "absent", uid: "absent-owner" }];
  const members = [
    member("v1", "PersistentVolume", "", "stray", { spec: UNUSED_VOLUME }),
    member("v1", "ConfigMap", "default", "stray"),
    member("v1", "ConfigMap", "kube-public", "stray"),
  ];
  const creations = members.map(({ manifest }) => applying(overlay(manifest, { metadata: { ownerReferences } })));
  const actions = fc.shuffledSubarray(creations, { minLength: 2 });
  return sequence(episodeStart(context), SESSION, actions).map((workload) => ({ workload }));
}

/** Features of owners, dependents and finalizers. */
export const OWNER_FEATURES: FeatureTable = {
  /** Objects own each other. They are deleted with any policy, held by finalizers, created again, and change owners. */
  ownerGraph: {
    weight: 2.5,
    forCluster: (context) =>
      joined([...["a", "b", "c", "d"].map((name) => family(context, `part-${name}`)), strays(context)]),
  },

  /**
   * Pods get a finalizer from their template. It is one of the garbage collector's finalizers, so the collector removes
   * it when the pods are deleted.
   */
  podFinalizers: {
    kinds: WORKLOAD_KINDS,
    weight: 0.4,
    forWorkload: () => fc.constant({ podMetadata: { finalizers: ["foregroundDeletion"] } }),
  },

  /** A finalizer holds a workload while it is deleted, perhaps twice and with different policies. */
  heldDeletion: {
    kinds: WORKLOAD_KINDS,
    weight: 0.4,
    forWorkload: (plan, context) =>
      fc
        .record({
          atMs: episodeStart(context),
          policies: listOf(propagation, 1, 2),
          gapMs: fc.constantFrom(10, 500),
          heldMs: fc.integer({ min: 600, max: 6000 }),
        })
        .map(({ atMs, policies, gapMs, heldMs }) => {
          const ref = workloadRef(plan);
          const deletions = policies.map((propagation, i) =>
            kubectl.delete(atMs + i * gapMs, SESSION, ref, { propagation }),
          );
          const releasedAt = Math.min(context.chaosMs, atMs + heldMs);
          return { workload: [hold(atMs, SESSION, ref), ...deletions, release(releasedAt, SESSION, ref)] };
        }),
  },
};
