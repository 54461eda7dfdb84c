/** Builds the random sequences of operations that features add to a run. */

import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { listOf } from "../../draws.ts";
import { type ClusterEpisodeContext, episodeStart, kubectl, type ObjectRef, type OptionsOf } from "../../episode.ts";
import { type Component, PERTURBATION_KINDS, perturbationOf } from "../../episodes/perturbed-changes.ts";
import { IMAGES } from "../../workloads.ts";
import type { ClusterPart, Feature, FeatureContext, FeatureTable } from "../feature.ts";

/**
 * A user's action: returns its operations, given the time at which it starts. The builders below use session 0, which
 * `sequence`, `timeline` and `inTurn` replace.
 */
export type Action = (atMs: number) => readonly ClusterOperation[];

export function applying(...manifests: readonly ManifestSpec[]): Action {
  return (atMs) => [kubectl.apply(atMs, 0, manifests)];
}

export function deleting(object: ObjectRef, options: OptionsOf<"delete"> = {}): Action {
  return (atMs) => [kubectl.delete(atMs, 0, object, options)];
}

export function patching(object: ObjectRef, patch: object, options: OptionsOf<"patch"> = {}): Action {
  return (atMs) => [kubectl.patch(atMs, 0, object, patch as ManifestSpec, options)];
}

export function reporting(object: ObjectRef, status: object): Action {
  return patching(object, { status }, { subresource: "status" });
}

export function labelling(object: ObjectRef, values: Record<string, string>): Action {
  return (atMs) => [kubectl.label(atMs, 0, object, values)];
}

/** Combines actions into one. Their operations have the same time, and run in order. */
export function inARow(...actions: readonly Action[]): Action {
  return (atMs) => actions.flatMap((act) => act(atMs));
}

export function inSession(session: number, operations: readonly ClusterOperation[]): readonly ClusterOperation[] {
  return operations.map((operation) => ({ ...operation, session }));
}

/**
 * Generates the time between two actions. After a short gap, an action races with the controllers' reaction to the
 * previous one; after a long gap, that reaction has finished.
 */
const gapMs = fc.constantFrom(0, 5, 30, 300, 1000, 1000, 2500, 5000);

/** Generates a start time and a list of actions, and gives their operations in order and with random gaps. */
export function sequence(start: Arbitrary<number>, session: number, actions: Arbitrary<readonly Action[]>) {
  return fc.tuple(start, actions).chain(([startMs, drawn]) =>
    fc.tuple(...drawn.map(() => gapMs)).map((gaps) => {
      let atMs = startMs;
      return drawn.flatMap((act, i) => {
        atMs += gaps[i]!;
        return inSession(session, act(atMs));
      });
    }),
  );
}

/**
 * Generates the operations of between `count / 2` and `count` user actions, which run one after another from a random
 * start time.
 */
export function timeline(context: ClusterEpisodeContext, session: number, action: Arbitrary<Action>, count: number) {
  return sequence(episodeStart(context, count * 1500), session, listOf(action, Math.ceil(count / 2), count));
}

const OF_MANAGER = PERTURBATION_KINDS.filter((kind) => kind !== "nodeRestart" && kind !== "runtimeRestart");

/**
 * Wraps each cluster feature so that it also gets up to two perturbations of the controller manager, timed to coincide
 * with the feature's actions.
 *
 * @param work the writes and watches of the controllers that the features concern. Each write is a verb and a
 *   resource.
 */
export function perturbed(work: Omit<Component, "process">, features: FeatureTable): FeatureTable {
  const withFaults = (part: ClusterPart, context: FeatureContext): Arbitrary<ClusterPart> => {
    const { workload = [], faults = [] } = part;
    const times = [...workload, ...faults].map(({ atMs }) => atMs).filter((atMs) => atMs < context.chaosMs);
    if (times.length === 0) return fc.constant(part);
    const component = { process: "managerLeader", ...work };
    const one = fc
      .constantFrom(...times)
      .chain((atMs) => perturbationOf(component, Math.max(0, atMs - 1), context, OF_MANAGER));
    return listOf(one, 0, 2).map((more) => ({ ...part, faults: [...faults, ...more.flat()] }));
  };
  const perturb = (feature: Feature): Feature => {
    if ("kinds" in feature) return feature;
    return {
      ...feature,
      forCluster: (context) => feature.forCluster(context)?.chain((part) => withFaults(part, context)) ?? null,
    };
  };
  return Object.fromEntries(Object.entries(features).map(([name, feature]) => [name, perturb(feature)]));
}

/** A finalizer that no controller in the cluster handles. A user removes it. */
export const HOLD = "example.com/hold";

export function hold(atMs: number, session: number, object: ObjectRef): ClusterOperation {
  return { kind: "patch", atMs, session, ...object, type: "strategic", patch: { metadata: { finalizers: [HOLD] } } };
}

export function release(atMs: number, session: number, object: ObjectRef, finalizer = HOLD): ClusterOperation {
  const patch = { metadata: { "$deleteFromPrimitiveList/finalizers": [finalizer] } };
  return { kind: "patch", atMs, session, ...object, type: "strategic", patch };
}

/** A pod without a workload. */
export function barePod(metadata: ManifestSpec, spec: ManifestSpec = {}, image: string = IMAGES.v1): ManifestSpec {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: "default", ...metadata },
    spec: { terminationGracePeriodSeconds: 2, containers: [{ name: "main", image }], ...spec },
  };
}
