import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import type { WorkloadPatch } from "../../../cluster/scenario/workload-plan.ts";
import { kubectl, objectRef, podRef } from "../../shared/episode.ts";
import { IMAGES } from "../../shared/workloads.ts";
import { inPool, POOL } from "../bare-nodes.ts";
import { podDeleted } from "../episodes/actions.ts";
import { pod } from "../workloads.ts";

/**
 * The name of the Node without a kubelet that most deliberately unschedulable test pods ask for. It is also the name of
 * the node pool that consists of this Node.
 */
export const CONTESTED = "contested";

/**
 * A setup that makes one scheduler plugin reject a pod. The obstacle's name is also the pod's name and its `app` label.
 */
export interface Obstacle {
  /** The fields of the pod that is to be rejected. */
  readonly wish: WorkloadPatch;
  /** The objects that are created before the pod. */
  readonly objects?: readonly ManifestSpec[];
  /** An operation that runs after `objects` are created, and before the pod is. */
  readonly preparation?: ClusterOperation;
  /**
   * The labels that this setup adds to the Node named `contested`, which most of the pods that are to be rejected ask
   * for.
   */
  readonly labels?: Readonly<Record<string, string>>;
}

/**
 * Returns an operation that removes the obstacle of this name, so that the plugin accepts a node. The caller sets the
 * operation's time.
 */
export type Remedy = (name: string) => ClusterOperation;

interface ObstacleKind {
  /**
   * Generates an obstacle. The names of its objects and label keys are derived from `name`, so that obstacles do not
   * interfere with each other.
   */
  draw(name: string): Arbitrary<Obstacle>;
  readonly remedies: readonly Remedy[];
}

export type ObstacleTable = Readonly<Record<string, ObstacleKind>>;

/**
 * Returns the manifest of a small pod that can run only on the Node named `contested`, which most tests of
 * unschedulable pods share.
 */
export function contender(name: string, app: string, patch: WorkloadPatch = {}, more = {}): ManifestSpec {
  const plan = { app, friend: app, cpu: "100m", memory: "32Mi", image: IMAGES.v1, priority: null, graceSeconds: 0 };
  return pod(name, { ...plan, wishes: [], patches: [...inPool(CONTESTED), patch] }, more);
}

/**
 * Returns a patch that restricts a pod to a pool of one node, named after the obstacle, instead of the contested node.
 */
export function onOwnNode(name: string, spec: object = {}): WorkloadPatch {
  return { pod: { nodeSelector: { [POOL]: name }, ...spec } };
}

/** Returns an obstacle's occupant: the other pod, which is already bound to a node and causes the rejection. */
export function occupant(name: string, app: string, patch: WorkloadPatch = {}, nodeName = CONTESTED): ManifestSpec {
  return contender(occupantOf(name), app, patch, { nodeName });
}

export function occupantOf(name: string): string {
  return `${name}-occupant`;
}

/**
 * Returns a label key that is unique to the named test of an unschedulable pod (obstacle), so that such tests can share
 * a node without interfering.
 */
export function ownKey(name: string): string {
  return `example.com/${name}`;
}

/**
 * Returns a kind of obstacle in which the occupant already uses what the pod needs, or in a quarter of the cases
 * something else of the same kind. The remedy deletes the occupant.
 */
export function occupied(need: Arbitrary<WorkloadPatch>): ObstacleKind {
  return {
    draw: (name) =>
      fc
        .tuple(need, need, fc.nat(3))
        .map(([wish, other, quarter]) => ({ wish, objects: [occupant(name, name, quarter === 0 ? other : wish)] })),
    remedies: [deleteOccupant],
  };
}

export function deleteOccupant(name: string): ClusterOperation {
  return podDeleted(occupantOf(name), 0, { gracePeriodSeconds: 0 });
}

export function createObject(object: ManifestSpec): ClusterOperation {
  return kubectl.create(0, 3, [object]);
}

export function relabelPod(name: string, app: string): ClusterOperation {
  return kubectl.label(0, 3, podRef(name), { app });
}

/** Sets a label of an object without a namespace; null removes it. */
export function relabel(resource: string, name: string, key: string, value: string | null): ClusterOperation {
  return kubectl.patch(0, 3, objectRef(resource, "", name), { metadata: { labels: { [key]: value } } });
}

/**
 * Returns an action that unblocks an unschedulable test pod by setting that test's own label on the shared Node
 * `contested`. A null value removes the label.
 */
export function relabelContested(value: string | null): Remedy {
  return (name) => relabel("nodes", CONTESTED, ownKey(name), value);
}
