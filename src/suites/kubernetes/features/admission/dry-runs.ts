/** Dry runs of objects and changes at the edges of the API's rules. They store nothing, so they disturb no workload. */
import {
  KINDS,
  manifestsOfRules,
  patchesOf,
  resourceOfRules,
  subjectOf,
} from "../../../../../properties/apiserver/kinds/index.ts";
import type { KindRules } from "../../../../../properties/apiserver/kinds/shape.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { type Arbitrary, fc } from "../../../../harness/fast-check.ts";
import { episodeStart, objectRef, session } from "../../episode.ts";
import { namespaceManifest } from "../../workloads.ts";
import type { ClusterPart, FeatureContext } from "../feature.ts";
import { joinParts } from "./policies.ts";

const NAMESPACE = "checked";
/** A run tries at most this many of the examples of new objects, evenly spaced. */
const CREATES_MAX = 270;
const PATCHES_MAX = 24;

let manifests: readonly ManifestSpec[] | undefined;

function creations(context: FeatureContext): Arbitrary<ClusterPart> {
  manifests ??= KINDS.flatMap((rules) => manifestsOfRules(rules, NAMESPACE));
  const all = manifests;
  const stride = Math.ceil(all.length / CREATES_MAX);
  return fc.tuple(fc.nat(stride - 1), episodeStart(context, 0), session).map(([first, atMs, by]) => {
    const objects = all.filter((_, i) => i % stride === first);
    return {
      objects: [namespaceManifest(NAMESPACE), ...KINDS.flatMap(({ definition }) => definition ?? [])],
      workload: [{ kind: "create", atMs, session: by, objects, manifests: [], dryRun: true }],
    };
  });
}

/** The dry runs for one object, without their time. */
function patches(rules: KindRules, namespace: string, name: string) {
  const { name: resource, namespaced } = resourceOfRules(rules);
  const ref = objectRef(resource, namespaced ? namespace : "", name);
  return patchesOf(rules).map((one) => ({ kind: "patch", ...ref, type: "merge", ...one, dryRun: true }) as const);
}

/** The workloads of the run, what belongs to them, and a node: objects whose state changes. */
function patchesOfRun({ plans, cast }: FeatureContext) {
  const of = (kind: string, namespace: string, name: string) =>
    patches(KINDS.find((rules) => rules.kind === kind)!, namespace, name);
  return [
    ...of("Node", "", cast.nodes[0]!),
    ...plans.flatMap(({ kind, namespace, name, budget }) => [
      ...of(kind, namespace, name),
      ...(kind === "Deployment" ? of("ReplicaSet", namespace, `${name}-*`) : []),
      ...(kind === "Job" ? of("Pod", namespace, `${name}-*`).filter(({ subresource }) => subresource) : []),
      ...(budget === null ? [] : of("PodDisruptionBudget", namespace, name)),
    ]),
  ];
}

/** One object is created only to be changed. Nothing runs for it. */
function changes(context: FeatureContext): Arbitrary<ClusterPart> {
  const ofRun = patchesOfRun(context);
  return fc
    .record({
      rules: fc.constantFrom(...KINDS.filter(({ subject }) => subject !== undefined)),
      some: fc.shuffledSubarray(ofRun, {
        minLength: Math.min(PATCHES_MAX, ofRun.length),
        maxLength: Math.min(PATCHES_MAX, ofRun.length),
      }),
      atMs: episodeStart(context, 0),
      by: session,
    })
    .map(({ rules, some, atMs, by }) => {
      const subject = subjectOf(rules, NAMESPACE);
      const all = [...patches(rules, NAMESPACE, subject.metadata.name), ...some];
      return { objects: [subject], workload: all.map((one): ClusterOperation => ({ ...one, atMs, session: by })) };
    });
}

export function dryRuns(context: FeatureContext): Arbitrary<ClusterPart> {
  return fc.tuple(creations(context), changes(context)).map(joinParts);
}
