import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import type { WorkloadPlan } from "../../../../cluster/scenario/workload-plan.ts";
import { kubectl, type ObjectRef, objectRef, session } from "../../episode.ts";
import type { FeatureContext } from "../feature.ts";

/**
 * Generates the time between two steps of a feature: within one controller sync, within one batch of changes, or long
 * after it.
 */
export const pauseMs = fc.constantFrom(20, 300, 1100, 2500, 4000, 7000);

/** Generates a time at which the first Jobs of a run already have pods, but most of them have not finished. */
export function whileJobsRun({ chaosMs }: FeatureContext): Arbitrary<number> {
  return fc
    .constantFrom(7000, 14_000)
    .chain((max) => fc.integer({ min: Math.min(3000, chaosMs), max: Math.min(max, chaosMs) }));
}

/**
 * Returns the reference with which an operation targets a workload's Job: the Job itself, or the oldest Job of a
 * CronJob.
 */
export function jobRef({ kind, name, namespace }: WorkloadPlan) {
  return objectRef("jobs", namespace, kind === "Job" ? name : `${name}-*`);
}

/** Patches the spec of an object with each of these values in turn. */
export function specChanges(
  context: FeatureContext,
  object: ObjectRef,
  specs: Arbitrary<readonly ManifestSpec[]>,
): Arbitrary<readonly ClusterOperation[]> {
  return fc
    .tuple(specs, whileJobsRun(context), session, pauseMs)
    .map(([drawn, fromMs, session, everyMs]) =>
      drawn.map((spec, i) => kubectl.patch(Math.min(fromMs + i * everyMs, context.chaosMs), session, object, { spec })),
    );
}

/** Generates a series of spec patches that toggle `suspend`, starting with the opposite of `isSuspended`. */
export function suspensions(isSuspended: boolean): Arbitrary<readonly ManifestSpec[]> {
  const counts = isSuspended ? fc.constantFrom(0, 1, 1, 1, 3) : fc.constantFrom(1, 2, 2, 2, 4);
  return counts.map((length) => Array.from({ length }, (_, i) => ({ suspend: (i % 2 === 1) === isSuspended })));
}
