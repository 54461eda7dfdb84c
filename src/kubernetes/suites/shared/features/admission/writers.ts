/**
 * Generates users who write and read the same objects at the same moment. These objects cause no pods to run, so they
 * are cheap to simulate.
 */

import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { listOf, mixture } from "../../draws.ts";
import { anyApiServer, episodeStart, kubectl, objectRef, session } from "../../episode.ts";
import { laggingServer } from "../../episodes/watch-delays.ts";
import { IMAGES, namespaceManifest } from "../../workloads.ts";
import { type ClusterPart, type Command, type FeatureContext, joined } from "../feature.ts";
import { HOLD } from "../lifecycle/actions.ts";

const NAMESPACE = "shared";

const labels = { app: "shared" };
const containers = [{ name: "main", image: IMAGES.v1 }];
const controller = (uid: string) => ({ apiVersion: "v1", kind: "ConfigMap", name: uid, uid, controller: true });

/** Patches that apply to every kind. The server must ignore or reject those in the second half of the list. */
export const PATCHES: readonly ManifestSpec[] = [
  { metadata: { labels: { tier: "a" } } },
  { metadata: { labels: { tier: null, team: "b" } } },
  { metadata: { annotations: { note: "a" } } },
  { metadata: { annotations: { note: null, other: "b" } } },
  { metadata: { finalizers: [HOLD, "example.com/second"] } },
  { metadata: { labels: { tier: "b" }, deletionTimestamp: null, deletionGracePeriodSeconds: null } },
  { metadata: { labels: { tier: "c" }, generation: 40, creationTimestamp: "2026-01-01T01:00:00Z" } },
  { metadata: { labels: { tier: "d" }, uid: "another" } },
  { metadata: { labels: { tier: "e" }, resourceVersion: "2" } },
  { metadata: { ownerReferences: [controller("one"), controller("two")] } },
];

/**
 * A kind of object that several users write concurrently: its initial content, and patches specific to that kind, some
 * of which the API server does not allow.
 */
interface Subject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly body: object;
  readonly patches: readonly ManifestSpec[];
}

export const SUBJECTS: Readonly<Record<string, Subject>> = {
  configmaps: {
    apiVersion: "v1",
    kind: "ConfigMap",
    body: { data: { a: "1" } },
    patches: [{ data: { a: "2" } }, { data: { a: null, b: "1" } }, { immutable: true }, { immutable: false }],
  },
  pods: {
    apiVersion: "v1",
    kind: "Pod",
    body: {
      spec: { containers, schedulingGates: [{ name: HOLD }], activeDeadlineSeconds: 3600, nodeSelector: { disk: "a" } },
    },
    patches: [
      { spec: { containers: [{ name: "main", image: IMAGES.v2 }] } },
      { spec: { activeDeadlineSeconds: 3000 }, status: { message: "a" } },
      { spec: { nodeSelector: { rack: "a" } }, status: { conditions: [{ type: HOLD, status: "True" }] } },
      { spec: { activeDeadlineSeconds: 4000 } },
      { spec: { nodeSelector: { disk: null } } },
      { spec: { restartPolicy: "Never" } },
      { spec: { containers: [{ ...containers[0], workingDir: "/other" }] } },
      { spec: { schedulingGates: [{ name: HOLD }, { name: "example.com/second" }] } },
    ],
  },
  replicasets: {
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    body: {
      spec: {
        replicas: 0,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
      },
    },
    patches: [
      { spec: { minReadySeconds: 1 } },
      { spec: { minReadySeconds: 2 }, status: { replicas: 1 } },
      { spec: { replicas: -1 } },
      { spec: { template: { metadata: { labels: { app: "other" } } } } },
      { spec: { selector: { matchLabels: { tier: "a" } }, template: { metadata: { labels: { tier: "a" } } } } },
    ],
  },
};

function manifestOf(resource: string, name: string): ManifestSpec {
  const { apiVersion, kind, body } = SUBJECTS[resource]!;
  return { apiVersion, kind, metadata: { name, namespace: NAMESPACE, finalizers: [HOLD] }, ...body };
}

function command(resource: string, name: string): Arbitrary<Command> {
  const ref = objectRef(resource, NAMESPACE, name);
  const patch = fc
    .record({
      patch: fc.oneof(fc.constantFrom(...PATCHES), fc.constantFrom(...SUBJECTS[resource]!.patches)),
      type: fc.constantFrom("merge", "strategic"),
      dryRun: weighted([7, false], [1, true]),
      toStatus: fc.boolean(),
    })
    .map(({ toStatus, ...drawn }) => {
      // Only a pod's status may have conditions of others.
      const isOfStatus = toStatus && resource === "pods" && drawn.type === "strategic" && "status" in drawn.patch;
      return { kind: "patch", ...ref, ...drawn, ...(isOfStatus && { subresource: "status" as const }) } as const;
    });
  const others = fc.constantFrom<Command[]>(
    { kind: "replace", object: manifestOf(resource, name) },
    { kind: "rewrite", ...ref, count: 1, everyMs: 0 },
    { kind: "delete", ...ref, wait: false },
  );
  return mixture([3, patch], [1, others]);
}

/**
 * Generates a `kubectl get` of `resource` or of pods, with random selectors and mostly in small pages, to run while
 * those objects change.
 */
function listing(resource: string): Arbitrary<Command> {
  return fc.record({
    kind: fc.constant("get"),
    resource: fc.constantFrom(resource, "pods"),
    namespace: fc.constantFrom(NAMESPACE, "", "default"),
    labelSelector: fc.constantFrom("", "", "tier!=a", "app=w1", "app!=w1"),
    fieldSelector: fc.constantFrom("", "", "metadata.name!=shared-0"),
    chunkSize: fc.constantFrom(0, 1, 2, 3),
  });
}

/**
 * Generates the life of one object: it is created, changed by several users at once, deleted, and has its finalizers
 * removed. A server's cache may lag meanwhile.
 */
function life(context: FeatureContext, name: string): Arbitrary<ClusterPart> {
  return fc.constantFrom(...Object.keys(SUBJECTS)).chain((resource) => {
    const ref = objectRef(resource, NAMESPACE, name);
    const round = fc.tuple(listOf(command(resource, name), 3), fc.oneof(listing(resource), command(resource, name)));
    return fc
      .record({
        atMs: episodeStart(context),
        by: session,
        rounds: listOf(round, 2, 4),
        lagging: fc.option(anyApiServer(context), { freq: 2 }),
      })
      .map(({ atMs, by, rounds, lagging }) => ({
        objects: [namespaceManifest(NAMESPACE)],
        faults: lagging === null ? [] : laggingServer(context.cast, lagging, { atMs: atMs + 150 }, 300),
        workload: [
          kubectl.apply(atMs, by, [manifestOf(resource, name)]),
          ...rounds.flatMap(([commands, last], i) =>
            [...commands, last].map((one, session) => ({ ...one, session, atMs: atMs + 100 * (i + 1) })),
          ),
          kubectl.delete(atMs + 1000, by, ref),
          kubectl.patch(atMs + 1000, by, ref, { metadata: { finalizers: null } }),
        ],
      }));
  });
}

export function rivalWriters(context: FeatureContext): Arbitrary<ClusterPart> {
  return joined([0, 1, 2, 3].map((i) => life(context, `shared-${i}`)));
}
