import { type Arbitrary, fc } from "../../../../engine/harness/fast-check.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import type { WorkloadPatch } from "../../../cluster/scenario/workload-plan.ts";
import { kubectl, objectRef } from "../../shared/episode.ts";
import { IMAGES } from "../../shared/workloads.ts";
import { created, inPool, POOL } from "../bare-nodes.ts";
import { podDeleted } from "../episodes/actions.ts";
import { pod } from "../workloads.ts";

/** The bare node that the pods of most obstacles want, and the name of its pool. */
export const CONTESTED = "contested";

/** Something that makes one plugin reject a pod. The pod has the obstacle's name, also as its label `app`. */
export interface Obstacle {
  /** The fields of the pod. */
  readonly wish: WorkloadPatch;
  /** They exist before the pod. */
  readonly objects?: readonly ManifestSpec[];
  /** Comes between the objects and the pod. */
  readonly preparation?: ClusterOperation;
  /** Labels of the contested node. */
  readonly labels?: Readonly<Record<string, string>>;
}

/** An operation that makes the plugin accept a node, for the obstacle of this name. Its time is set later. */
export type Remedy = (name: string) => ClusterOperation;

interface ObstacleKind {
  /** Objects and keys of labels begin with the name, so that obstacles do not meet. */
  draw(name: string): Arbitrary<Obstacle>;
  readonly remedies: readonly Remedy[];
}

export type ObstacleTable = Readonly<Record<string, ObstacleKind>>;

/** A small pod that wants the contested node. */
export function contender(name: string, app: string, patch: WorkloadPatch = {}, more = {}): ManifestSpec {
  const plan = { app, friend: app, cpu: "100m", memory: "32Mi", image: IMAGES.v1, priority: null, graceSeconds: 0 };
  return pod(name, { ...plan, wishes: [], patches: [...inPool(CONTESTED), patch] }, more);
}

/** Makes a pod want a pool of one node instead, which has the name of the obstacle. */
export function onOwnNode(name: string, spec: object = {}): WorkloadPatch {
  return { pod: { nodeSelector: { [POOL]: name }, ...spec } };
}

/** The other pod of an obstacle, which names its node. */
export function occupant(name: string, app: string, patch: WorkloadPatch = {}, nodeName = CONTESTED): ManifestSpec {
  return contender(occupantOf(name), app, patch, { nodeName });
}

export function occupantOf(name: string): string {
  return `${name}-occupant`;
}

/** The key of a label that only this obstacle uses. */
export function ownKey(name: string): string {
  return `example.com/${name}`;
}

/** The occupant has what the pod needs, or in a quarter of the cases something of the same kind. */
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
  return created(0, 3, [object]);
}

export function relabelPod(name: string, app: string): ClusterOperation {
  return kubectl.label(0, 3, objectRef("pods", "default", name), { app });
}

/** Sets a label of an object without a namespace; null removes it. */
export function relabel(resource: string, name: string, key: string, value: string | null): ClusterOperation {
  return kubectl.patch(0, 3, objectRef(resource, "", name), { metadata: { labels: { [key]: value } } });
}

/** Sets the obstacle's own label on the contested node. */
export function relabelContested(value: string | null): Remedy {
  return (name) => relabel("nodes", CONTESTED, ownKey(name), value);
}
