import { fc } from "../../../../harness/fast-check.ts";
import { kubectl, objectRef, session, workloadRef } from "../../episode.ts";
import type { FeatureTable } from "../feature.ts";
import { specChanges, suspensions, upTo, whileJobsRun } from "./changes.ts";

const CRON_JOBS = ["CronJob"] as const;

/** Runs begin on Thursday, 1 January, at midnight. These fire within minutes, except for the last two. */
const SCHEDULES = ["* * * * *", "1-3 0 * jan *", "*/2 * 1 * mon", "* * 15 * thu", "* * * * fri", "@hourly"];

/**
 * Features of CronJobs. A Job is named after the minute of its run, so a short interval gives another Job only if the
 * last one is gone, or a minute has begun.
 */
export const CRON_JOB_FEATURES: FeatureTable = {
  cronSchedules: {
    kinds: CRON_JOBS,
    forWorkload: () =>
      fc
        .record({ schedule: fc.constantFrom(...SCHEDULES), timeZone: fc.constantFrom(null, "Etc/UTC") })
        .map((spec) => ({ spec })),
  },
  // The interval ends with the faults, so that the run converges. A copy of the CronJob does not have it.
  cronInterval: {
    kinds: CRON_JOBS,
    weight: 8,
    forWorkload: (plan, { chaosMs }) =>
      fc.tuple(fc.constantFrom(1, 3, 5, 8, 12), session, fc.boolean()).map(([seconds, session, suspend]) => ({
        workload: [
          kubectl.patch(Math.min(3000, chaosMs), session, workloadRef(plan), {
            spec: { schedule: `@every ${seconds}s` },
          }),
          kubectl.patch(chaosMs, session, workloadRef(plan), { spec: { schedule: "* * * * *", suspend } }),
        ],
      })),
  },
  concurrencyPolicy: {
    kinds: CRON_JOBS,
    weight: 4,
    forWorkload: () =>
      fc
        .constantFrom("Allow", "Forbid", "Replace", "Replace")
        .map((concurrencyPolicy) => ({ spec: { concurrencyPolicy } })),
  },
  startingDeadline: {
    kinds: CRON_JOBS,
    weight: 2,
    forWorkload: () =>
      fc.constantFrom(0, 1, 3, 6, 12, 20).map((startingDeadlineSeconds) => ({ spec: { startingDeadlineSeconds } })),
  },
  historyLimits: {
    kinds: CRON_JOBS,
    weight: 4,
    forWorkload: () =>
      fc
        .record({ successfulJobsHistoryLimit: fc.constantFrom(0, 1, 1, 2), failedJobsHistoryLimit: fc.nat(2) })
        .map((spec) => ({ spec })),
  },
  cronSuspension: {
    kinds: CRON_JOBS,
    weight: 2,
    forWorkload: (plan, context) =>
      fc.boolean().chain((suspend) =>
        specChanges(context, workloadRef(plan), suspensions(suspend)).map((workload) => ({
          spec: { suspend },
          workload,
        })),
      ),
  },
  jobTemplateMetadata: {
    kinds: CRON_JOBS,
    forWorkload: () =>
      fc.constant({ spec: { jobTemplate: { metadata: { labels: { team: "a" }, annotations: { note: "a" } } } } }),
  },
  cronJobsDeleted: {
    kinds: CRON_JOBS,
    weight: 1.5,
    forWorkload: ({ name, namespace }, context) =>
      upTo(2, fc.tuple(whileJobsRun(context), session), 1).map((times) => ({
        workload: times.map(([atMs, session]) =>
          kubectl.delete(atMs, session, objectRef("jobs", namespace, `${name}-*`)),
        ),
      })),
  },
  // For a CronJob, minutes pass within seconds, so that its Jobs meet.
  skippedMinutes: {
    weight: 2,
    forCluster({ plans, cast, chaosMs }) {
      if (!plans.some(({ kind }) => kind === "CronJob")) return null;
      const jump = fc.record({
        atMs: fc.integer({ min: Math.min(4000, chaosMs), max: chaosMs }),
        byMs: fc.constantFrom(60_000, 60_000, 60_000, 150_000),
      });
      return upTo(4, jump, 1).map((jumps) => ({
        faults: jumps.flatMap((one) => cast.masters.map((target) => ({ kind: "clockJump", target, ...one }) as const)),
      }));
    },
  },
};
