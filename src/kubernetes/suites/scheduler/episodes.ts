import { episodeGenerator } from "../../../engine/generators/episode.ts";
import type { EpisodeGenerator } from "../shared/episode.ts";
import { podChurn } from "./episodes/churn.ts";
import { allNodesUnschedulable, nodeReplaced, uncordonDuringAttempt } from "./episodes/nodes.ts";
import {
  affinityTargetChurn,
  gatedPods,
  interruptedRequest,
  missedPodDeletions,
  preemptingPods,
  schedulerFailover,
} from "./episodes/pods.ts";
import { lateBindingClaims, oneVolumeForTwo } from "./episodes/volumes.ts";

/**
 * The generators of the suite `scheduler`'s episodes, by name. An episode is a group of related operations and faults,
 * such as replacing a node while pods wait for one.
 */
const KINDS = {
  nodeReplaced,
  nodesClosed: allNodesUnschedulable,
  openedInMidAttempt: uncordonDuringAttempt,
  requestCutShort: interruptedRequest,
  importantPods: preemptingPods,
  gatedPods,
  friendsComeAndGo: affinityTargetChurn,
  podsGoUnseen: missedPodDeletions,
  leadChanges: schedulerFailover,
  claimsWait: lateBindingClaims,
  oneVolumeForTwo,
  podChurn,
} as const satisfies Record<string, EpisodeGenerator>;

export type SchedulingEpisodeKind = keyof typeof KINDS;

export const SCHEDULING_EPISODE_KINDS = Object.keys(KINDS) as readonly SchedulingEpisodeKind[];

/**
 * Generates a group of related operations and faults (an episode) for the suite `scheduler`, of one of the kinds that
 * the caller names.
 */
export const schedulingEpisode = episodeGenerator(KINDS);
