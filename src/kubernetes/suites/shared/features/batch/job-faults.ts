import { note } from "../../../../../../models/controllers/job/notes.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../../engine/simulator/faults.ts";
import { listOf } from "../../draws.ts";
import { kubectl, session } from "../../episode.ts";
import { delayedWatchEvents } from "../../episodes/watch-delays.ts";
import { isJob } from "../../workloads.ts";
import type { FeatureContext, FeatureTable } from "../feature.ts";
import { jobRef } from "./changes.ts";
import { anyRule, heldRequests, lateEvents, restartAfter } from "./disturbances.ts";

/**
 * Pairs of a named decision of the Job controller and the API request that follows it, such as `create pods`. Faults
 * are aimed at these pairs.
 */
const REQUESTS = [
  [note.creating, "create pods"],
  [note.deleting, "delete pods"],
  [note.finalizerRemoved, "patch pods"],
  [note.counted, "update jobs/status"],
  [note.folded, "update jobs/status"],
] as const;

/** Faults in the work of the Job controller. */
export const JOB_FAULT_FEATURES: FeatureTable = {
  jobEventsLate: {
    weight: 3,
    forCluster(context) {
      const { creating, finalizerRemoved, deleting, folded } = note;
      const start = anyRule(creating, creating, finalizerRemoved, finalizerRemoved, deleting, folded);
      const lag = lateEvents(context, start, "pods", "pods", "pods", "jobs");
      return withJobs(context, listOf(lag, 2, 4));
    },
  },
  // A request times out, and takes effect later.
  jobRequestsLate: {
    forCluster(context) {
      const { requestTimeoutMs } = context.system.config.client;
      const late = fc
        .constantFrom(...REQUESTS)
        .chain(([rule, request]) =>
          anyRule(rule).map((start) => heldRequests(context, request, start, requestTimeoutMs + 300)),
        );
      return withJobs(context, listOf(late, 1, 2));
    },
  },
  // Somebody labels the Jobs while a status is on its way, so that it meets a conflict.
  jobStatusContested: {
    weight: 2,
    forCluster(context) {
      const jobs = context.plans.filter(isJob).map(jobRef);
      const start = anyRule(note.complete, note.complete, note.backoff, note.counted, note.finalizerRemoved);
      if (jobs.length === 0) return null;
      return fc.tuple(listOf(start, 2, 3), session).map(([starts, session]) => ({
        faults: starts.flatMap((start) => heldRequests(context, "update jobs/status", start, 200)),
        workload: starts.flatMap((start, i) =>
          jobs.map((job) => ({ ...kubectl.label(0, session, job, { contested: `${i}` }), ...start })),
        ),
      }));
    },
  },
  // The cache of the controller still has the shorter time when that ends.
  timeToLiveExtended: {
    kinds: ["Job"],
    weight: 0.6,
    forWorkload: (plan, { cast, chaosMs }) =>
      fc.tuple(fc.integer({ min: 8000, max: 14_000 }), session).map(([fromMs, session]) => {
        const atMs = Math.min(fromMs, chaosMs);
        return {
          job: { ttlSecondsAfterFinished: 6 },
          faults: delayedWatchEvents(cast, "jobs", { atMs }, 6000),
          workload: [kubectl.patch(atMs, session, jobRef(plan), { spec: { ttlSecondsAfterFinished: 15 } })],
        };
      }),
  },
  jobControllerRestarts: {
    weight: 1.2,
    forCluster(context) {
      const restart = restartAfter(context, "create pods", "create pods", "create pods", "patch pods", "create jobs");
      return withJobs(context, fc.tuple(restart));
    },
  },
};

/** Returns a generator that adds these faults to a run, or null if the run has no Jobs for them to affect. */
function withJobs({ plans }: FeatureContext, faults: Arbitrary<readonly (readonly Fault[])[]>) {
  return plans.some(isJob) ? faults.map((drawn) => ({ faults: drawn.flat() })) : null;
}
