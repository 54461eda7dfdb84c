import { episodeGenerator } from "../../../engine/generators/episode.ts";
import type { EpisodeGenerator } from "./episode.ts";
import { conflictingWrites, isolatedAfterRequest, staleCaches } from "./episodes/caches.ts";
import { allNodesUnreachable, budgetChanges, nodeAndManagerFail } from "./episodes/lifecycle.ts";
import { eventsLost, missedJobEvents, servicesChange } from "./episodes/lost-events.ts";
import {
  badRollout,
  competingWriter,
  cutWatch,
  lostResponse,
  managerDies,
  masterClockJump,
  masterFails,
  namespaceDeleted,
  staleServer,
} from "./episodes/masters.ts";
import { nodeDrain, nodeFailsDuringRollout, nodeProcessDies, statefulNodePartitioned } from "./episodes/nodes.ts";
import { operatedDatabase } from "./episodes/operator.ts";
import { deletedTwice, orphanDeletion, ownerDeletedUnseen, wrongOwner } from "./episodes/owners.ts";
import { barePods, memoryPressure, overcommittedNode, statusLost } from "./episodes/pods.ts";
import { podsDeletedInUpdate, rollover } from "./episodes/rollouts.ts";

/**
 * The generators of a cluster's episodes, by name. An episode is a group of related operations and faults, such as a
 * node failure during a rollout.
 */
const KINDS = {
  nodeGoesDuringRollout: nodeFailsDuringRollout,
  identityCutOff: statefulNodePartitioned,
  drained: nodeDrain,
  nodeProcessDies,
  managerDies,
  masterGoes: masterFails,
  staleServer,
  cutWatch,
  lostAnswer: lostResponse,
  rivals: competingWriter,
  badRollout,
  namespaceGoes: namespaceDeleted,
  clocksOff: masterClockJump,
  rollover,
  podsDeletedInUpdate,
  ownPods: barePods,
  hungryPods: memoryPressure,
  crowdedNode: overcommittedNode,
  statusLost,
  operatedDatabase,
  staleCaches,
  answerNotHeard: isolatedAfterRequest,
  contested: conflictingWrites,
  eventsLost,
  jobUnseen: missedJobEvents,
  servicesChange,
  noNodeHeard: allNodesUnreachable,
  nodeAndManagerGo: nodeAndManagerFail,
  budgetChanges,
  deletedTwice,
  ownerGoesUnseen: ownerDeletedUnseen,
  orphaned: orphanDeletion,
  wrongOwner,
} as const satisfies Record<string, EpisodeGenerator>;

export type EpisodeKind = keyof typeof KINDS;

export const EPISODE_KINDS = Object.keys(KINDS) as readonly EpisodeKind[];

/**
 * Generates a group of related operations and faults (an episode) for a cluster, of one of the kinds that the caller
 * names.
 */
export const clusterEpisodeArbitrary = episodeGenerator(KINDS);
