import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { resourceOfKind } from "../../../../models/machinery/resources.ts";
import type { Episode } from "../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import type { WorkloadKind, WorkloadPlan } from "../../cluster/scenario/workload-plan.ts";
import type { Topology } from "../../cluster/system/process-ids.ts";
import { resourceOf } from "./workloads.ts";

export type ClusterEpisode = Episode<ClusterOperation>;

/**
 * The facts about a run that generators need to build a group of related operations and faults (an episode): its hosts
 * and processes, its workloads, and its durations.
 */
export interface ClusterEpisodeContext {
  readonly cast: Topology;
  readonly chaosMs: number;
  /** How long a node may be silent before its pods are evicted. */
  readonly graceMs: number;
  /** The duration of a leader's lease. */
  readonly leaseMs: number;
  readonly plans: readonly WorkloadPlan[];
  /** The number of kubectl sessions. Defaults to four. */
  readonly sessions?: number;
}

/** Generates episodes of one kind. */
export type EpisodeGenerator<Context = ClusterEpisodeContext> = (context: Context) => Arbitrary<ClusterEpisode>;

/** Draws the parameters of an episode. If one is null, the run lacks the objects for it, and the episode is empty. */
export function drawEpisode<T>(parameters: { readonly [K in keyof T]: Arbitrary<T[K]> | null }) {
  const isPossible = !Object.values(parameters).includes(null);
  return {
    map(build: (drawn: T) => Partial<ClusterEpisode>): Arbitrary<ClusterEpisode> {
      if (!isPossible) return EMPTY_EPISODE;
      return fc.record(parameters as object).map((drawn) => ({ faults: [], workload: [], ...build(drawn as T) }));
    },
  };
}

/** Generates one of the values. Returns null if the list is empty. */
export function anyOf<T>(values: readonly T[]): Arbitrary<T> | null {
  return values.length === 0 ? null : fc.constantFrom(...values);
}

/** Generates one of the run's workloads of these kinds. Returns null if there is none. */
export function anyWorkload(context: ClusterEpisodeContext, ...kinds: WorkloadKind[]): Arbitrary<WorkloadPlan> | null {
  return anyOf(context.plans.filter(({ kind }) => kinds.includes(kind)));
}

/**
 * Generates the start time of an episode: late enough for the initial objects to have had some time, and early enough
 * for the episode to finish.
 */
export function episodeStart(
  { chaosMs }: { readonly chaosMs: number },
  durationMs = 5000,
  fromMs = 3000,
): Arbitrary<number> {
  const latest = Math.max(Math.ceil(chaosMs / 2), chaosMs - durationMs);
  return fc.integer({ min: Math.min(fromMs, latest), max: latest });
}

export function anyNode({ cast }: ClusterEpisodeContext): Arbitrary<string> {
  return fc.constantFrom(...cast.nodes);
}

export function anyApiServer({ cast }: ClusterEpisodeContext): Arbitrary<string> {
  return fc.constantFrom(...cast.apiServers);
}

/** The fields with which an operation names a workload. */
export function workloadRef({ kind, name, namespace }: WorkloadPlan) {
  return objectRef(resourceOf(kind), namespace, name);
}

export function objectRef(resource: string, namespace: string, name: string) {
  return { resource, namespace, name };
}

export type ObjectRef = ReturnType<typeof objectRef>;

export const podRef = (name: string) => objectRef("pods", "default", name);
export const nodeRef = (name: string) => objectRef("nodes", "", name);

/** The fields with which an operation names the object of a manifest. Its namespace defaults to `default`. */
export function refOf(object: ManifestSpec | KubeObject): ObjectRef {
  const { apiVersion, kind, metadata } = object as KubeObject;
  const { name: resource, namespaced } = resourceOfKind(apiVersion, kind);
  return objectRef(resource, namespaced ? (metadata.namespace ?? "default") : "", metadata.name);
}

/** Selects the first pod whose name begins with that of a workload. */
export function firstPodOf({ name, namespace }: Pick<WorkloadPlan, "name" | "namespace">): ObjectRef {
  return objectRef("pods", namespace, `${name}-*`);
}

/** The optional fields of a kind of operation. */
export type OptionsOf<Kind> = Partial<Extract<ClusterOperation, { readonly kind: Kind }>>;

/** Builds the operations that episodes use most. */
export const kubectl = {
  apply(atMs: number, session: number, objects: readonly ManifestSpec[]): ClusterOperation {
    return { kind: "apply", atMs, session, objects, manifests: [] };
  },
  /** Unlike `apply`, this command does not read the objects first. */
  create(atMs: number, session: number, objects: readonly ManifestSpec[]): ClusterOperation {
    return { kind: "create", atMs, session, objects, manifests: [] };
  },
  delete(atMs: number, session: number, object: ObjectRef, options: OptionsOf<"delete"> = {}) {
    return { kind: "delete", atMs, session, ...object, wait: false, ...options } as const;
  },
  scale(atMs: number, session: number, object: ObjectRef, replicas: number): ClusterOperation {
    return { kind: "scale", atMs, session, ...object, replicas };
  },
  setImage(atMs: number, session: number, object: ObjectRef, image: string): ClusterOperation {
    return { kind: "setImage", atMs, session, ...object, container: "*", image };
  },
  label(atMs: number, session: number, object: ObjectRef, values: Record<string, string>): ClusterOperation {
    return { kind: "label", atMs, session, ...object, values };
  },
  patch(atMs: number, session: number, object: ObjectRef, patch: ManifestSpec, options: OptionsOf<"patch"> = {}) {
    return { kind: "patch", atMs, session, ...object, type: "merge", patch, ...options } as const;
  },
  /** Writes a status with a strategic merge patch, which keeps the conditions that it does not name. */
  patchStatus(atMs: number, session: number, object: ObjectRef, status: ManifestSpec): ClusterOperation {
    return { kind: "patch", atMs, session, ...object, type: "strategic", subresource: "status", patch: { status } };
  },
};

export const session = fc.integer({ min: 0, max: 3 });

/** An empty episode, for runs that lack the necessary objects. */
export const EMPTY_EPISODE: Arbitrary<ClusterEpisode> = fc.constant({ faults: [], workload: [] });
