/** Builds the random sequences of operations that features add to a run. */

import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { listOf } from "../../draws.ts";
import { type ClusterEpisodeContext, episodeStart, kubectl, objectRef } from "../../episode.ts";
import { PERTURBATION_KINDS, perturbationOf } from "../../episodes/perturbed-changes.ts";
import { IMAGES } from "../../workloads.ts";
import type { ClusterPart, Feature, FeatureContext, FeatureTable } from "../feature.ts";

export type ObjectRef = ReturnType<typeof objectRef>;

/** A user's action: returns its operations, given the time at which it starts. */
export type Action = (atMs: number) => readonly ClusterOperation[];

/**
 * Generates the time between two actions. After a short gap, an action races with the controllers' reaction to the
 * previous one; after a long gap, that reaction has finished.
 */
const gapMs = fc.constantFrom(0, 5, 30, 300, 1000, 1000, 2500, 5000);

/** Generates the operations of these actions, in order and with random gaps, starting at `startMs`. */
export function sequence(startMs: number, actions: readonly Action[]): Arbitrary<readonly ClusterOperation[]> {
  return fc.tuple(...actions.map(() => gapMs)).map((gaps) => {
    let atMs = startMs;
    return actions.flatMap((act, i) => {
      atMs += gaps[i]!;
      return act(atMs);
    });
  });
}

/**
 * Generates the operations of between `count / 2` and `count` user actions, which run one after another from a random
 * start time.
 */
export function timeline(
  context: ClusterEpisodeContext,
  action: Arbitrary<Action>,
  count: number,
): Arbitrary<readonly ClusterOperation[]> {
  const actions = listOf(action, Math.ceil(count / 2), count);
  return fc.tuple(episodeStart(context, count * 1500), actions).chain(([startMs, drawn]) => sequence(startMs, drawn));
}

/**
 * Merges the objects, operations and faults of several parts into one part. The parts must not have `system` settings.
 */
export function joined(parts: readonly Arbitrary<ClusterPart>[]): Arbitrary<ClusterPart> {
  return fc.tuple(...parts).map((drawn) => ({
    objects: drawn.flatMap(({ objects = [] }) => objects),
    workload: drawn.flatMap(({ workload = [] }) => workload),
    faults: drawn.flatMap(({ faults = [] }) => faults),
  }));
}

/** The controller manager's writes, each as verb and resource, and the resources that it watches. */
interface ControllerWork {
  readonly writes: readonly string[];
  readonly watches: readonly string[];
}

const OF_MANAGER = PERTURBATION_KINDS.filter((kind) => kind !== "nodeRestart" && kind !== "runtimeRestart");

/**
 * Wraps each cluster feature so that it also gets up to two perturbations of the controller manager, timed to coincide
 * with the feature's actions.
 */
export function perturbed(work: ControllerWork, features: FeatureTable): FeatureTable {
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
  return Object.fromEntries(
    Object.entries(features).map(([name, feature]): [string, Feature] => [
      name,
      "kinds" in feature
        ? feature
        : {
            ...feature,
            forCluster: (context) => feature.forCluster(context)?.chain((part) => withFaults(part, context)) ?? null,
          },
    ]),
  );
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

export const propagation = fc.constantFrom("Background", "Foreground", "Orphan");

/** A pod without a workload. */
export function barePod(metadata: ManifestSpec, spec: ManifestSpec = {}, image: string = IMAGES.v1): ManifestSpec {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: "default", ...metadata },
    spec: { terminationGracePeriodSeconds: 2, containers: [{ name: "main", image }], ...spec },
  };
}

export function deletePod(atMs: number, session: number, name: string): ClusterOperation {
  return kubectl.delete(atMs, session, objectRef("pods", "default", name));
}
