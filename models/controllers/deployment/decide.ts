import type { Pod, ReplicaSet } from "../../machinery/kinds/index.ts";
import { isDeleting } from "../../machinery/meta.ts";
import { isPodTerminal } from "../../machinery/pods.ts";
import { findNewSet, oldSets } from "./new-set.ts";
import { note } from "./notes.ts";
import {
  activeOrLatest,
  activeSets,
  actualCount,
  desiredAnnotation,
  isRollingUpdate,
  isSaturated,
  proportionalScales,
  type Scale,
  sizeOf,
  wantedOf,
} from "./replicas.ts";
import { reconcileNew, reconcileOld } from "./rolling.ts";
import { isComplete } from "./status.ts";
import type { DeploymentStep, DeploymentTurn, Work } from "./types.ts";

/**
 * Plans the remaining steps of a Deployment sync. A Deployment that is being deleted only gets a status update, one
 * that is paused or was resized is scaled, and any other is rolled out by its strategy (syncDeployment).
 */
export function decide(turn: DeploymentTurn, work: Work): Work {
  const { deployment, sets } = work;
  if (isDeleting(deployment)) return then(work, { kind: "status" });
  if (deployment.spec.paused === true)
    return then(work, ...scaleSteps(turn, work), { kind: "cleanup" }, { kind: "status" });
  if (isScalingEvent(work)) {
    turn.note(note.scalingEvent);
    return then(work, ...scaleSteps(turn, work), { kind: "status" });
  }
  if (!isRollingUpdate(deployment)) return then(work, { kind: "recreate" });
  const newSet = findNewSet(deployment, sets);
  return newSet === null ? then(work, { kind: "create" }, { kind: "roll" }) : then(work, { kind: "roll" });
}

/**
 * Whether the Deployment was scaled, that is, whether the desired-replicas annotation of an active ReplicaSet differs
 * from the Deployment's replicas (deployment_controller.go, isScalingEvent).
 */
function isScalingEvent({ deployment, sets }: Work): boolean {
  const wanted = wantedOf(deployment);
  return activeSets(sets).some((set) => {
    const desired = desiredAnnotation(set);
    return desired !== null && desired !== wanted;
  });
}

/** Scales the ReplicaSets to a new size of the Deployment (kubernetes pkg/controller/deployment/sync.go, scale). */
function scaleSteps(turn: DeploymentTurn, { deployment, sets }: Work): readonly DeploymentStep[] {
  const newSet = findNewSet(deployment, sets);
  // FindActiveOrLatest leaves the old sets sorted with the newest first, which decides the order of the writes.
  const old = oldSets(sets, newSet).toReversed();
  const only = activeOrLatest(newSet, old);
  const wanted = wantedOf(deployment);
  if (only !== null) return sizeOf(only) === wanted ? [] : [scaleStep({ name: only.metadata.name, size: wanted })];
  if (isSaturated(deployment, newSet)) {
    turn.note(note.saturated);
    return activeSets(old).map(({ metadata }) => scaleStep({ name: metadata.name, size: 0 }));
  }
  if (!isRollingUpdate(deployment) || sets.length === 0) return [];
  turn.note(note.proportional);
  return proportionalScales(deployment, activeSets(newSet === null ? old : [...old, newSet])).map(scaleStep);
}

/**
 * Plans one round of a rolling update: scales the new ReplicaSet up or, if it needs no scaling, scales the old ones
 * down (rolling.go, rolloutRolling).
 */
export function roll(turn: DeploymentTurn, work: Work): Work {
  const { deployment, sets } = work;
  const newSet = findNewSet(deployment, sets)!;
  const up = reconcileNew(deployment, newSet, sets);
  if (up !== null) {
    turn.note(up.size > sizeOf(newSet) ? note.scaledUp : note.scaledDown);
    return then(work, scaleStep(up), { kind: "rolloutStatus" });
  }
  const old = oldSets(sets, newSet);
  const { unhealthy, healthy, isStale } = reconcileOld(deployment, newSet, old);
  if (unhealthy.length > 0) turn.note(note.unhealthyCleaned);
  if (healthy.length > 0) turn.note(note.oldScaledDown);
  if (isStale) turn.note(note.statusStale);
  const down = [...unhealthy, ...healthy].map(({ name, size }): DeploymentStep => ({ kind: "scaleOld", name, size }));
  if (down.length > 0 && !isStale) return then(work, ...down, { kind: "rolloutStatus" });
  if (activeSets(old).length > 0) turn.note(note.waitsForAvailability);
  return then(work, ...down, ...cleanupIfComplete(work), { kind: "rolloutStatus" });
}

/**
 * Plans one round of the Recreate strategy: scales the old ReplicaSets to zero, and creates new pods only once all old
 * pods are gone (kubernetes pkg/controller/deployment/recreate.go, rolloutRecreate).
 */
export function recreate(turn: DeploymentTurn, work: Work): Work {
  const { deployment, sets } = work;
  const newSet = findNewSet(deployment, sets);
  const old = oldSets(sets, newSet);
  const active = activeSets(old);
  if (active.length > 0) {
    turn.note(note.recreateScaledDown);
    const down = active.map(({ metadata }) => scaleStep({ name: metadata.name, size: 0 }));
    return then(work, ...down, { kind: "rolloutStatus" });
  }
  if (oldPodsRun(work, newSet, old)) {
    turn.note(note.recreateWaits);
    return then(work, { kind: "rolloutStatus" });
  }
  if (newSet === null) return then(work, { kind: "create" }, { kind: "recreate" });
  const up = scaleStep({ name: newSet.metadata.name, size: wantedOf(deployment) });
  return then(work, ...(sizeOf(newSet) === wantedOf(deployment) ? [] : [up]), ...cleanupIfComplete(work), {
    kind: "rolloutStatus",
  });
}

/** Whether pods of old sets still run, even if they are being deleted (recreate.go, oldPodsRunning). */
function oldPodsRun({ running }: Work, newSet: ReplicaSet | null, old: readonly ReplicaSet[]): boolean {
  return actualCount(old) > 0 || oldSets(running, newSet).length > 0;
}

/** Returns the ReplicaSets whose cached pods have not all ended (deployment_controller.go, getPodMapForDeployment). */
export function setsWithPods(turn: DeploymentTurn, sets: readonly ReplicaSet[]): readonly ReplicaSet[] {
  const podsOf = ({ metadata }: ReplicaSet) => turn.view<Pod>("pods").byIndex("byController", metadata.uid ?? "");
  return sets.filter((set) => podsOf(set).some((pod) => !isPodTerminal(pod)));
}

export function cleanupIfComplete({ deployment }: Work): readonly DeploymentStep[] {
  return isComplete(deployment, deployment.status) ? [{ kind: "cleanup" }] : [];
}

function scaleStep({ name, size }: Scale): DeploymentStep {
  return { kind: "scale", name, size };
}

function then(work: Work, ...steps: readonly DeploymentStep[]): Work {
  return { ...work, steps: [...steps, ...work.steps] };
}
