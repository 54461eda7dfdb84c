/**
 * Groups features into areas, of which most runs emphasise a few. Most bugs need two or three features of one area at
 * once. If a run drew uniformly from all features, those would seldom occur together, and most features would lack a
 * workload of the right kind.
 */

import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc, sampleArbitrary } from "../../../engine/harness/suite/fast-check.ts";
import { WORKLOAD_KINDS, type WorkloadKind } from "../../cluster/scenario/workload-plan.ts";
import type { EpisodeKind } from "./episodes.ts";
import { WATCH_FEATURES } from "./features/admission/watches.ts";
import { ADMISSION_FEATURES } from "./features/admission.ts";
import { type FeatureTable, SERVING_KINDS } from "./features/feature.ts";
import { KIND_FEATURES } from "./features/kinds.ts";
import { NAMESPACE_FEATURES } from "./features/lifecycle/namespaces.ts";
import { NODE_FEATURES } from "./features/lifecycle/nodes.ts";
import { OWNER_FEATURES } from "./features/lifecycle/owners.ts";
import { STORAGE_FEATURES } from "./features/lifecycle/storage.ts";
import { TAINT_FEATURES } from "./features/lifecycle/taints.ts";
import { POD_FEATURES } from "./features/pods.ts";
import { SERVICE_FEATURES } from "./features/services.ts";

/** An area of Kubernetes, with the workloads, features and episodes that exercise it. */
export interface Area {
  /** How often runs emphasise this area, relative to the other areas. */
  readonly weight: number;
  /** For each workload of the area, the kinds from which it is drawn. */
  readonly workloads: readonly (readonly WorkloadKind[])[];
  readonly features: FeatureTable;
  /** At least two kinds of episode, because a run draws one or two of them. */
  readonly episodes: readonly [EpisodeKind, EpisodeKind, ...EpisodeKind[]];
  readonly nodesMin?: number;
  /**
   * Whether the area needs a highly available cluster, with several masters and three members of the store. That more
   * than doubles the cost of a run, so other areas seldom have one.
   */
  readonly isReplicated?: boolean;
}

/** The areas that belong to no single controller. The others are in the descriptors of their controllers. */
export const COMMON_AREAS: Readonly<Record<string, Area>> = {
  nodes: {
    weight: 3,
    workloads: [SERVING_KINDS],
    features: { ...NODE_FEATURES, ...TAINT_FEATURES },
    episodes: ["nodeGoesDuringRollout", "identityCutOff", "noNodeHeard", "nodeAndManagerGo"],
    nodesMin: 2,
  },
  owners: {
    weight: 2,
    workloads: [WORKLOAD_KINDS],
    features: { ...OWNER_FEATURES, ...NAMESPACE_FEATURES },
    episodes: ["namespaceGoes", "deletedTwice", "ownerGoesUnseen", "orphaned", "wrongOwner", "contested"],
  },
  volumes: {
    weight: 2,
    workloads: [["StatefulSet"]],
    features: STORAGE_FEATURES,
    episodes: ["identityCutOff", "operatedDatabase"],
    nodesMin: 2,
  },
  kubelets: {
    weight: 5,
    workloads: [WORKLOAD_KINDS],
    features: POD_FEATURES,
    episodes: ["nodeProcessDies", "ownPods", "hungryPods", "crowdedNode", "statusLost"],
  },
  admission: {
    weight: 3,
    workloads: [WORKLOAD_KINDS],
    features: ADMISSION_FEATURES,
    episodes: ["rivals", "contested", "lostAnswer", "cutWatch", "deletedTwice"],
  },
  services: {
    weight: 1,
    workloads: [SERVING_KINDS, SERVING_KINDS],
    features: SERVICE_FEATURES,
    episodes: ["servicesChange", "eventsLost"],
  },
  kinds: {
    weight: 1,
    workloads: [SERVING_KINDS],
    features: KIND_FEATURES,
    episodes: ["managerDies", "eventsLost", "cutWatch", "servicesChange"],
  },
  masters: {
    weight: 3,
    workloads: [SERVING_KINDS],
    features: WATCH_FEATURES,
    episodes: ["masterGoes", "managerDies", "staleServer", "staleCaches", "clocksOff", "operatedDatabase"],
    isReplicated: true,
  },
};

/**
 * Generates the areas that one run emphasises. A run with no areas draws uniformly from all features, so that every
 * pair of features can occur together.
 */
export function emphasisedAreas(all: readonly Area[]): Arbitrary<readonly Area[]> {
  const anyArea = weighted(...all.map((area) => [area.weight, area] as const));
  return weighted([1, 0], [6, 2], [5, 3]).chain((length) =>
    fc.uniqueArray(anyArea, { minLength: length, maxLength: length }),
  );
}

/**
 * Returns the areas of the first runs of a campaign: all of them, two in each run, in an order that depends on the seed.
 * Chance alone would leave a rare area out of the first 30 runs in one campaign of seven.
 */
export function firstAreas(all: readonly Area[], seed: number): readonly (readonly Area[])[] {
  const order = sampleArbitrary(fc.shuffledSubarray([...all], { minLength: all.length }), seed, 0);
  return order.flatMap((_, i) => (i % 2 === 0 ? [order.slice(i, i + 2)] : []));
}
