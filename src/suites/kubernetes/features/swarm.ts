/** Swarm testing (Groce et al., ISSTA 2012): each run turns on a random subset of the features. */
import { samePlainData } from "../../../checkers/plain-data.ts";
import { type ClusterSpec, clusterWith, type ManifestSpec } from "../../../cluster/scenario/schema.ts";
import type { WorkloadPatch, WorkloadPlan } from "../../../cluster/scenario/workload-plan.ts";
import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import { weighted } from "../../shared/arbitrary.ts";
import type { ClusterEpisode } from "../episode.ts";
import { overlay } from "../overlay.ts";
import { manifestsOf } from "../workloads.ts";
import type { ClusterFeature, ClusterPart, Feature, FeatureContext, FeatureTable, WorkloadFeature } from "./feature.ts";

/** A cluster and its workloads with their features, and the operations and faults that these bring. */
export interface FeaturedRun {
  readonly system: ClusterSpec;
  readonly plans: readonly WorkloadPlan[];
  readonly episode: ClusterEpisode;
}

/** The share of features that a run turns on. Few features leave room for long chains of events; many make pairs meet. */
const density = weighted([1, 0], [3, 0.08], [4, 0.2], [2, 0.4]);

/** The chance that a workload gets a feature that is turned on. */
const WORKLOAD_SHARE = 0.75;

/** Draws features for the cluster and the workloads of a run, and adds the objects of the workloads to the cluster. */
export function withFeatures(table: FeatureTable, context: FeatureContext): Arbitrary<FeaturedRun> {
  return density
    .chain((share) => subsetOf(Object.values(table), ({ weight = 1 }) => share * weight))
    .chain((enabled) => {
      const ofWorkloads = context.plans.map((plan) => workloadParts(enabled.filter(isOfWorkloads), plan, context));
      return fc.tuple(...ofWorkloads).chain((parts) => {
        const plans = context.plans.map((plan, i) => ({ ...plan, patches: parts[i]!.map(patchOf) }));
        const ofCluster = enabled.filter((feature): feature is ClusterFeature => !isOfWorkloads(feature));
        return drawCompatible(ofCluster, (feature) => feature.forCluster({ ...context, plans })).map((more) =>
          assemble(context.system, plans, [...parts.flat(), ...more]),
        );
      });
    });
}

function isOfWorkloads(feature: Feature): feature is WorkloadFeature {
  return "kinds" in feature;
}

function workloadParts(enabled: readonly WorkloadFeature[], plan: WorkloadPlan, context: FeatureContext) {
  const possible = enabled.filter(({ kinds }) => kinds.includes(plan.kind));
  return subsetOf(possible, () => WORKLOAD_SHARE).chain((features) =>
    drawCompatible(features, (feature) => feature.forWorkload(plan, context)),
  );
}

/** Each value with its own probability. */
function subsetOf<T>(values: readonly T[], probabilityOf: (value: T) => number): Arbitrary<readonly T[]> {
  const draws = fc.array(fc.nat(999), { minLength: values.length, maxLength: values.length });
  return draws.map((drawn) => values.filter((value, i) => drawn[i]! < probabilityOf(value) * 1000));
}

/** Draws the features in the order of their table. Of those that share a group, a random one stays. */
function drawCompatible<F extends Feature, Part>(
  features: readonly F[],
  draw: (feature: F) => Arbitrary<Part> | null,
): Arbitrary<readonly Part[]> {
  return fc.shuffledSubarray([...features], { minLength: features.length }).chain((shuffled) => {
    const taken = new Set<string>();
    const parts = new Map<F, Arbitrary<Part>>();
    for (const feature of shuffled) {
      const { groups = [] } = feature;
      const part = groups.some((group) => taken.has(group)) ? null : draw(feature);
      if (part === null) continue;
      for (const group of groups) taken.add(group);
      parts.set(feature, part);
    }
    return fc.tuple(...features.flatMap((feature) => parts.get(feature) ?? []));
  });
}

function patchOf({ objects: _o, system: _s, faults: _f, workload: _w, ...patch }: WorkloadPatch & ClusterPart) {
  return patch;
}

function assemble(base: ClusterSpec, plans: readonly WorkloadPlan[], parts: readonly ClusterPart[]): FeaturedRun {
  const objects = new Map<string, ManifestSpec>();
  for (const object of [
    ...base.objects,
    ...parts.flatMap((part) => part.objects ?? []),
    ...plans.flatMap(manifestsOf),
  ]) {
    const { namespace = "", name } = object["metadata"] as { readonly namespace?: string; readonly name: string };
    const key = `${object["kind"]} ${namespace} ${name}`;
    const before = objects.get(key);
    objects.set(key, before === undefined || samePlainData(before, object) ? object : overlay(before, object));
  }
  const system = parts.reduce((result, part) => overlay(result, part.system), base);
  const episode = {
    faults: parts.flatMap((part) => part.faults ?? []),
    workload: parts.flatMap((part) => part.workload ?? []),
  };
  return { system: clusterWith({ ...system, objects: [...objects.values()] }), plans, episode };
}
