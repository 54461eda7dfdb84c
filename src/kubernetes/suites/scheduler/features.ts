import type { FeatureTable } from "../shared/features/feature.ts";
import { FEATURES } from "../shared/features/index.ts";
import { POD_FEATURES } from "../shared/features/pods.ts";
import { SCHEDULING_FEATURES } from "../shared/features/scheduling.ts";
import { barePodChurn } from "./episodes/churn.ts";
import { nodeReplaced } from "./episodes/nodes.ts";
import { preemptingPods } from "./episodes/pods.ts";
import { lateBindingClaims, oneVolumeForTwo } from "./episodes/volumes.ts";

/** Scheduling features whose weight is not 1. Nearly every run needs pods that fill nodes, and priorities among them. */
const WEIGHTS: Readonly<Record<string, number>> = {
  requests: 12,
  priority: 8,
  placedClaims: 5,
  volumeLimits: 2,
  initRequests: 2,
  nodeChanges: 2,
  requiredAntiAffinity: 1.5,
  requiredSpread: 1.5,
  podLevelRequests: 0.5,
  inlineDisk: 0.5,
  exclusiveClaim: 0.5,
  schedulingGates: 0.5,
  // The suite draws these settings for every run.
  schedulerSettings: 0,
};

function weightOf(name: string, usual = 1): number {
  if (name in SCHEDULING_FEATURES) return WEIGHTS[name] ?? 1;
  return usual * (name in POD_FEATURES ? 0.1 : 0.05);
}

/**
 * The features of the suite `scheduler`: those of all clusters, reweighted so that the ones that affect scheduling are
 * frequent and the others rare. The episodes that reach the most rules are added as features too, so that most runs
 * have them; as a few kinds of episode among many they would be too rare.
 */
export const SCHEDULER_SUITE_FEATURES: FeatureTable = {
  ...Object.fromEntries(
    Object.entries(FEATURES).map(([name, feature]) => [name, { ...feature, weight: weightOf(name, feature.weight) }]),
  ),
  barePodChurn: { weight: 10, forCluster: barePodChurn },
  preemptingPods: { weight: 5, forCluster: preemptingPods },
  lateBindingClaims: { weight: 2, forCluster: lateBindingClaims },
  oneVolumeForTwo: { weight: 1.5, forCluster: oneVolumeForTwo },
  nodeReplaced: { weight: 1, forCluster: nodeReplaced },
};
