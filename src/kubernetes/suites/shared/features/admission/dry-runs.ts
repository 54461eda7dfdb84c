/** Dry runs of objects and changes at the edges of the API's rules. They store nothing, so they disturb no workload. */
import {
  KINDS,
  patchesOf as patchesOfRules,
  resourceOfRules,
} from "../../../../../../properties/apiserver/kinds/index.ts";
import {
  EXAMPLE_NAMESPACE,
  type ExamplePatch,
  examplesOf,
  patchesOf,
  recordedKinds,
  subjectOf,
} from "../../../../../../properties/apiserver/recorded/table.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { sampleOf } from "../../draws.ts";
import { episodeStart, objectRef, session } from "../../episode.ts";
import { namespaceManifest } from "../../workloads.ts";
import { type ClusterPart, type FeatureContext, joined } from "../feature.ts";

/**
 * The maximum number of example objects that one run creates as dry runs, picked at even intervals from all examples.
 * Each costs about 0.5 ms of CPU time.
 */
const CREATES_MAX = 330;
/**
 * The maximum number of example objects that one run creates as dry runs, for the kinds whose validation needs CEL.
 * Fewer runs try these kinds, and this limit sends each of their examples about as often as those of other kinds.
 */
const CREATES_WITH_CEL_MAX = 85;
const PATCHES_MAX = 24;
/** The kinds whose subjects no run stores, because controllers would act on them. */
const NEVER_STORED = ["EndpointSlice", "HorizontalPodAutoscaler"];

const examples = new Map<boolean, readonly ManifestSpec[]>();

/**
 * Generates dry-run creations of a sample of the example objects.
 *
 * @param needsCel whether to try the kinds that need a server with CEL, or all other kinds
 */
function creations(context: FeatureContext, needsCel: boolean): Arbitrary<ClusterPart> {
  const kinds = recordedKinds().filter((kind) => Boolean(kind.needsCel) === needsCel);
  const all = examples.getOrInsertComputed(needsCel, () => kinds.flatMap(examplesOf));
  const stride = Math.ceil(all.length / (needsCel ? CREATES_WITH_CEL_MAX : CREATES_MAX));
  return fc.tuple(fc.nat(stride - 1), episodeStart(context, 0), session).map(([first, atMs, by]) => {
    const objects = all.filter((_, i) => i % stride === first);
    return {
      objects: needsCel
        ? []
        : [namespaceManifest(EXAMPLE_NAMESPACE), ...kinds.flatMap(({ definition }) => definition ?? [])],
      workload: [{ kind: "create", atMs, session: by, objects, manifests: [], dryRun: true }],
    };
  });
}

/** Returns the dry-run patch operations for one object, without time and session. */
function patches(all: readonly ExamplePatch[], resource: string, namespace: string, name: string) {
  const ref = objectRef(resource, namespace, name);
  return all.map((one) => ({ kind: "patch", ...ref, type: "merge", ...one, dryRun: true }) as const);
}

/**
 * Returns dry-run patches for objects whose state changes during the run: its workloads, the objects that belong to
 * them, and a node.
 */
function patchesOfRun({ plans, cast }: FeatureContext) {
  const of = (kind: string, namespace: string, name: string) => {
    const rules = KINDS.find((one) => one.kind === kind);
    return rules === undefined ? [] : patches(patchesOfRules(rules), resourceOfRules(rules).name, namespace, name);
  };
  return [
    ...of("Node", "", cast.nodes[0]!),
    ...plans.flatMap(({ kind, namespace, name, budget }) => [
      ...of(kind, namespace, name),
      ...(kind === "Deployment" ? of("ReplicaSet", namespace, `${name}-*`) : []),
      ...(kind === "Job" ? of("Pod", namespace, `${name}-*`) : []),
      ...(budget === null ? [] : of("PodDisruptionBudget", namespace, name)),
    ]),
  ];
}

/**
 * Generates dry-run patches of the run's objects, and of two further objects that are created only to be patched. Those
 * two cause no pods to run.
 */
function changes(context: FeatureContext): Arbitrary<ClusterPart> {
  const patchable = recordedKinds().filter(
    (kind) => subjectOf(kind) !== null && !NEVER_STORED.includes(kind.sample.kind),
  );
  return fc
    .record({
      kinds: sampleOf(patchable, 2),
      some: sampleOf(patchesOfRun(context), PATCHES_MAX),
      atMs: episodeStart(context, 0),
      by: session,
    })
    .map(({ kinds, some, atMs, by }) => {
      const objects = kinds.map(subjectOf);
      const ofSubjects = kinds.flatMap((kind, i) => {
        const { namespace = "", name } = objects[i].metadata;
        return patches(patchesOf(kind), kind.resource, namespace, name);
      });
      const all = [...ofSubjects, ...some];
      return { objects, workload: all.map((one): ClusterOperation => ({ ...one, atMs, session: by })) };
    });
}

export function dryRuns(context: FeatureContext): Arbitrary<ClusterPart> {
  return joined([creations(context, false), changes(context)]);
}

/**
 * Generates dry-run creations of webhook configurations, admission policies and their bindings, in a cluster with the
 * default admission plugins.
 */
export function registrationDryRuns(context: FeatureContext): Arbitrary<ClusterPart> {
  const system = { config: { apiServer: { disableAdmissionPlugins: [] } } };
  return creations(context, true).map((part) => ({ ...part, system }));
}
