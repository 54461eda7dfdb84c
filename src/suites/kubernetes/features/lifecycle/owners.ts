import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { WORKLOAD_KINDS } from "../../../../cluster/scenario/workload-plan.ts";
import { type Arbitrary, fc } from "../../../../harness/fast-check.ts";
import type { Fault } from "../../../../simulator/faults.ts";
import { mostly, weighted } from "../../../shared/arbitrary.ts";
import { onSend } from "../../../shared/episode.ts";
import { episodeStart, kubectl, objectRef, workloadRef } from "../../episode.ts";
import type { FeatureContext, FeatureTable } from "../feature.ts";
import { type Action, hold, type ObjectRef, propagation, release, timeline } from "./actions.ts";

/** An object that can own others, and be owned. */
interface Member {
  readonly ref: ObjectRef;
  readonly manifest: ManifestSpec & { readonly apiVersion: string; readonly kind: string };
}

/** Holds and their releases share a session, so that they stay in order. */
const SESSION = 0;

function member(kind: string, namespace: string, name: string, fields: ManifestSpec = {}): Member {
  const metadata = namespace === "" ? { name } : { name, namespace };
  return {
    ref: objectRef(`${kind.toLowerCase()}s`, namespace, name),
    manifest: { apiVersion: "v1", kind, metadata, ...fields },
  };
}

const NEIGHBOURS = [1, 2, 3].map((number) => member("ConfigMap", "default", `part-${number}`));

/** Objects of another kind, of another namespace, and of the cluster. */
const STRANGERS = [
  member("Secret", "default", "part-1"),
  member("ConfigMap", "kube-public", "part-1"),
  member("PersistentVolume", "", "part-1", {
    spec: {
      capacity: { storage: "1Gi" },
      accessModes: ["ReadOnlyMany"],
      storageClassName: "unused",
      hostPath: { path: "/part" },
    },
  }),
];

function referenceTo({ ref: { resource, namespace, name }, manifest: { apiVersion, kind } }: Member, blocks: boolean) {
  return { apiVersion, kind, name, uid: `uidOf/${resource}/${namespace}/${name}`, blockOwnerDeletion: blocks };
}

/** Up to two owners. Most come before their dependent in the list, and the others may close a cycle. */
function ownersFor(members: readonly Member[], at: number): Arbitrary<readonly ManifestSpec[]> {
  return weighted([7, members.slice(0, at)], [1, members.toSpliced(at, 1)]).chain((candidates) =>
    fc
      .tuple(fc.subarray([...candidates], { maxLength: Math.min(2, candidates.length) }), mostly(true), mostly(true))
      .map(([owners, ...blocks]) => owners.map((owner, i) => referenceTo(owner, blocks[i]!))),
  );
}

function setOwners(atMs: number, session: number, { ref }: Member, owners: readonly ManifestSpec[]): ClusterOperation {
  return kubectl.patch(atMs, session, ref, { metadata: { ownerReferences: owners.length === 0 ? null : owners } });
}

function graphAction(members: readonly Member[]): Arbitrary<Action> {
  return fc.nat(members.length - 1).chain((at) => {
    const one = members[at]!;
    const deletion = propagation.map(
      (policy): Action =>
        (atMs) => [{ ...kubectl.delete(atMs, SESSION, one.ref), propagation: policy }],
    );
    return fc.oneof(
      deletion,
      deletion,
      ownersFor(members, at).map(
        (owners): Action =>
          (atMs) => [setOwners(atMs, SESSION, one, owners)],
      ),
      fc.constantFrom<Action>(
        (atMs) => [kubectl.apply(atMs, SESSION, [one.manifest])],
        (atMs) => [hold(atMs, SESSION, one.ref)],
        (atMs) => [release(atMs, SESSION, one.ref)],
      ),
    );
  });
}

/** Somebody changes an object while the collector's request to delete it is on its way. */
function rivalOf({ cast }: FeatureContext, members: readonly Member[]) {
  const change = fc.tuple(fc.constantFrom(...members), fc.boolean());
  return change.map(([owner, adopts]) => (atMs: number) => {
    const detail = "apiCall delete configmaps";
    const on = onSend("managerLeader", detail, 1, "before");
    const others = NEIGHBOURS.filter((one) => one !== owner);
    const workload = others.map((one, i) => ({
      ...(adopts
        ? setOwners(atMs, i + 1, one, [referenceTo(owner, true)])
        : kubectl.label(atMs, i + 1, one.ref, { seen: "yes" })),
      on,
    }));
    const faults = cast.apiServers.map(
      (to): Fault => ({ kind: "clog", atMs, on, from: "managerLeader", to, messages: [detail], durationMs: 300 }),
    );
    return { workload, faults };
  });
}

/** Features of owners, dependents and finalizers. */
export const OWNER_FEATURES: FeatureTable = {
  /** Objects own each other. They are deleted with any policy, held by finalizers, created again, and change owners. */
  ownerGraph: {
    weight: 1.5,
    forCluster: (context) =>
      fc
        .subarray(STRANGERS, { maxLength: 2 })
        .chain((strangers) => fc.shuffledSubarray([...NEIGHBOURS, ...strangers], { minLength: 3 + strangers.length }))
        .chain((members) =>
          fc
            .record({
              owners: fc.tuple(...members.map((_, at) => ownersFor(members, at))),
              held: fc.subarray(members, { maxLength: 2 }),
              changes: timeline(context, graphAction(members), 8),
              rival: fc.option(rivalOf(context, members), { freq: 2 }),
            })
            .map(({ owners, held, changes, rival }) => {
              const { atMs } = changes[0]!;
              const { workload = [], faults = [] } = rival?.(atMs) ?? {};
              return {
                objects: members.map(({ manifest }) => manifest),
                workload: [
                  ...members.flatMap((one, at) =>
                    owners[at]!.length === 0 ? [] : setOwners(atMs, SESSION, one, owners[at]!),
                  ),
                  ...held.map(({ ref }) => hold(atMs, SESSION, ref)),
                  ...changes,
                  ...workload,
                  ...members.map(({ ref }) => release(context.chaosMs, SESSION, ref)),
                ],
                faults,
              };
            }),
        ),
  },

  /** A finalizer holds a workload while it is deleted, perhaps twice and with different policies. */
  heldDeletion: {
    kinds: WORKLOAD_KINDS,
    weight: 0.4,
    forWorkload: (plan, context) =>
      fc
        .record({
          atMs: episodeStart(context),
          policies: fc.array(propagation, { minLength: 1, maxLength: 2 }),
          gapMs: fc.constantFrom(10, 500),
          heldMs: fc.integer({ min: 600, max: 6000 }),
        })
        .map(({ atMs, policies, gapMs, heldMs }) => {
          const ref = workloadRef(plan);
          const deletions = policies.map((policy, i) => ({
            ...kubectl.delete(atMs + i * gapMs, SESSION, ref),
            propagation: policy,
          }));
          const releasedAt = Math.min(context.chaosMs, atMs + heldMs);
          return { workload: [hold(atMs, SESSION, ref), ...deletions, release(releasedAt, SESSION, ref)] };
        }),
  },
};
