/** Swarm testing (Groce et al., ISSTA 2012): each run turns on a random subset of the features. */
import { samePlainData } from "../../../../engine/checkers/plain-data.ts";
import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import { type ClusterSpec, clusterWith, type ManifestSpec } from "../../../cluster/scenario/schema.ts";
import type { WorkloadPatch, WorkloadPlan } from "../../../cluster/scenario/workload-plan.ts";
import { listOf } from "../draws.ts";
import type { ClusterEpisode } from "../episode.ts";
import type { WorkloadStep } from "../episodes/perturbed-changes.ts";
import { overlay } from "../overlay.ts";
import { manifestsOf } from "../workloads.ts";
import {
  type ClusterFeature,
  type ClusterPart,
  type Feature,
  type FeatureContext,
  type FeatureTable,
  joinParts,
  type WorkloadFeature,
} from "./feature.ts";

/**
 * The result of drawing a run's optional variations (features): the cluster and the workloads with those variations
 * applied, and the operations and faults that they add.
 */
export interface FeaturedRun {
  readonly system: ClusterSpec;
  readonly plans: readonly WorkloadPlan[];
  readonly episode: ClusterEpisode;
  readonly steps: readonly WorkloadStep[];
}

/**
 * Generates the fraction of features that a run enables. Few features leave room for long chains of events; many
 * features make pairs of them occur together.
 */
const density = weighted([1, 0], [3, 0.08], [4, 0.2], [2, 0.4]);

/**
 * Generates the fractions of features that are enabled in a run with emphasised features: one for those features, and
 * one for all others.
 */
const densities = fc.record({
  emphasised: fc.constantFrom(0.2, 0.3, 0.45),
  others: weighted([2, 0], [3, 0.03], [1, 0.1]),
});

/**
 * The probability that each workload gets an optional variation (feature), such as probes or affinities, once the run
 * has enabled that feature.
 */
const WORKLOAD_SHARE = 0.75;

/**
 * The factor by which the chance of an emphasised cluster feature is raised. Such a feature is drawn only once per run,
 * whereas a workload feature is drawn once per workload.
 */
const CLUSTER_BOOST = 1.6;

/** A feature, and the chance that a workload or the cluster gets it. */
interface Candidate<F extends Feature = Feature> {
  readonly feature: F;
  readonly chance: number;
}

/**
 * Draws features for the cluster and the workloads of a run, and adds the objects of the workloads to the cluster.
 *
 * @param emphasised the names of features that are always turned on, and that each workload draws by itself
 */
export function withFeatures(
  table: FeatureTable,
  context: FeatureContext,
  emphasised: readonly string[] = [],
): Arbitrary<FeaturedRun> {
  return candidatesOf(table, emphasised).chain((candidates) => {
    const ofWorkloads = candidates.filter((one): one is Candidate<WorkloadFeature> => isOfWorkloads(one.feature));
    const ofCluster = candidates.filter((one): one is Candidate<ClusterFeature> => !isOfWorkloads(one.feature));
    const partsOf = (plan: WorkloadPlan) =>
      drawParts(
        ofWorkloads.filter(({ feature }) => feature.kinds.includes(plan.kind)),
        (feature) => feature.forWorkload(plan, context),
      );
    return fc.tuple(...context.plans.map(partsOf)).chain((parts) => {
      const plans = context.plans.map((plan, i) => ({ ...plan, patches: parts[i]!.map(patchOf) }));
      const steps = plans.flatMap((plan, i) =>
        parts[i]!.flatMap(({ workload = [] }) => workload.map(({ atMs }) => ({ plan, atMs }))),
      );
      return drawParts(ofCluster, (feature) => feature.forCluster({ ...context, plans })).map((more) => ({
        ...assemble(context.system, plans, [...parts.flat(), ...more]),
        steps: steps.filter(({ atMs }) => atMs < context.chaosMs),
      }));
    });
  });
}

/**
 * Generates the subset of optional variations (features) that a run enables, each with the probability that a workload
 * or the cluster then gets it. The `emphasised` features are always enabled.
 */
function candidatesOf(table: FeatureTable, emphasised: readonly string[]): Arbitrary<readonly Candidate[]> {
  const shares = emphasised.length > 0 ? densities : density.map((others) => ({ emphasised: 0, others }));
  return shares.chain((share) => {
    const isEmphasised = (name: string) => emphasised.includes(name);
    const chanceOf = (name: string, feature: Feature) => {
      if (!isEmphasised(name)) return isOfWorkloads(feature) ? WORKLOAD_SHARE : 1;
      const boost = isOfWorkloads(feature) ? 1 : CLUSTER_BOOST;
      return Math.min(WORKLOAD_SHARE, share.emphasised * boost * (feature.weight ?? 1));
    };
    return subsetOf(Object.entries(table), ([name, { weight = 1 }]) =>
      isEmphasised(name) ? 1 : share.others * weight,
    ).map((entries) => entries.map(([name, feature]) => ({ feature, chance: chanceOf(name, feature) })));
  });
}

function isOfWorkloads(feature: Feature): feature is WorkloadFeature {
  return "kinds" in feature;
}

function drawParts<F extends Feature, Part>(
  candidates: readonly Candidate<F>[],
  draw: (feature: F) => Arbitrary<Part> | null,
): Arbitrary<readonly Part[]> {
  return subsetOf(candidates, ({ chance }) => chance)
    .map((drawn) => drawn.map(({ feature }) => feature))
    .chain((features) => drawCompatible(features, draw));
}

/** Generates a subset of the values, including each with its own probability. */
function subsetOf<T>(values: readonly T[], probabilityOf: (value: T) => number): Arbitrary<readonly T[]> {
  const draws = listOf(fc.nat(999), values.length);
  return draws.map((drawn) => values.filter((value, i) => drawn[i]! < probabilityOf(value) * 1000));
}

/**
 * Generates each feature's additions to a run by calling `draw`, and returns them in the order of `features`. Of
 * features that share an exclusion group, only one, chosen at random, is kept.
 */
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

function assemble(base: ClusterSpec, plans: readonly WorkloadPlan[], parts: readonly ClusterPart[]) {
  const { objects: added, faults, workload } = joinParts(parts);
  const objects = new Map<string, ManifestSpec>();
  for (const object of [...base.objects, ...added, ...plans.flatMap(manifestsOf)]) {
    const { namespace = "", name } = object["metadata"] as { readonly namespace?: string; readonly name: string };
    const key = `${object["kind"]} ${namespace} ${name}`;
    const before = objects.get(key);
    objects.set(key, before === undefined || samePlainData(before, object) ? object : overlay(before, object));
  }
  const system = parts.reduce((result, part) => overlay(result, part.system), base);
  return { system: clusterWith({ ...system, objects: [...objects.values()] }), plans, episode: { faults, workload } };
}
