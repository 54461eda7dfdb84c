import { note } from "../../../../../../models/controllers/cronjob/notes.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import type { Trigger } from "../../../../../engine/generators/episode.ts";
import { fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../../engine/simulator/faults.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import type { WorkloadPlan } from "../../../../cluster/scenario/workload-plan.ts";
import { listOf } from "../../draws.ts";
import { kubectl, session, workloadRef } from "../../episode.ts";
import { IMAGES, manifest } from "../../workloads.ts";
import { type FeatureContext, type FeatureTable, setting } from "../feature.ts";
import { jobRef, specChanges, suspensions, whileJobsRun } from "./changes.ts";
import { anyRule, atRule, heldRequests, lateEvents } from "./disturbances.ts";

const CRON_JOBS = ["CronJob"] as const;

/** Cron schedules that fire within minutes of the start of a run, which is Thursday, 1 January, at midnight. */
const SOON = ["* * * * *", "1-3 0 * jan *", "*/2 * 1 * mon", "* * 15 * thu"];

/** Cron schedules that do not fire during a run. In each of them, a single field prevents it. */
const LATER = ["@hourly", "* 1 * * *", "* * 2 * *", "* * * feb *", "* * * * fri"];

const historyLimits = fc.record({
  successfulJobsHistoryLimit: fc.constantFrom(0, 0, 1, 1, 2),
  failedJobsHistoryLimit: fc.nat(2),
});

/**
 * Features of CronJobs. A Job is named after the minute of its scheduled time, so an interval below a minute creates
 * another Job only if the previous one is gone or a new minute has begun.
 */
export const CRON_JOB_FEATURES: FeatureTable = {
  cronInterval: {
    kinds: CRON_JOBS,
    weight: 2,
    forWorkload: () => fc.constantFrom(2, 3, 5).map((seconds) => ({ spec: { schedule: `@every ${seconds}s` } })),
  },
  // Such a CronJob goes on while the run settles.
  cronSchedules: {
    kinds: CRON_JOBS,
    weight: 0.7,
    forWorkload: () =>
      fc
        .record({ schedule: fc.constantFrom(...SOON, ...SOON, ...LATER), timeZone: fc.constantFrom(null, "Etc/UTC") })
        .map((spec) => ({ spec })),
  },
  concurrencyPolicy: {
    kinds: CRON_JOBS,
    weight: 2,
    forWorkload: () => setting("spec", "concurrencyPolicy", "Allow", "Forbid", "Replace", "Replace"),
  },
  startingDeadline: {
    kinds: CRON_JOBS,
    forWorkload: () => setting("spec", "startingDeadlineSeconds", 0, 3, 7, 8, 12, 20),
  },
  historyLimits: {
    kinds: CRON_JOBS,
    weight: 2,
    forWorkload: () => historyLimits.map((spec) => ({ spec })),
  },
  // As `kubectl create job --from=cronjob/…`. These Jobs fill the history without the cost of pods.
  manualRuns: {
    kinds: CRON_JOBS,
    weight: 3,
    forWorkload(plan, context) {
      const step = fc.record({ limits: listOf(historyLimits, 0, 1), succeeds: weighted([2, true], [1, false]) });
      return fc.tuple(whileJobsRun(context), session, listOf(step, 3, 5)).map(([fromMs, session, steps]) => {
        const timeOf = (i: number) => Math.min(fromMs + i * 1100, context.chaosMs);
        const limit = (i: number, spec: ManifestSpec) => kubectl.patch(timeOf(i), session, workloadRef(plan), { spec });
        const runs = steps.flatMap(({ limits, succeeds }, i) => [
          ...limits.map((spec) => limit(i, spec)),
          // Number the Jobs so that their name order differs from their start order.
          kubectl.apply(timeOf(i), session, [manualRun(plan, (i * 3) % 5, succeeds)]),
        ]);
        // Without a history, each interval would start a Job with pods.
        return {
          workload: [...runs, limit(steps.length, { successfulJobsHistoryLimit: 2, failedJobsHistoryLimit: 1 })],
        };
      });
    },
  },
  cronSuspension: {
    kinds: CRON_JOBS,
    weight: 1.5,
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
  // The first status after a run lists its Job as active.
  cronJobsDeleted: {
    kinds: CRON_JOBS,
    weight: 1.5,
    forWorkload(plan, context) {
      const point = { effect: "send", detail: "apiCall update cronjobs/status" } as const;
      const atStatus = fc
        .integer({ min: 1, max: 6 })
        .map((nth): Trigger => ({ atMs: 0, on: { ...point, nth, edge: "after" } }));
      const start = fc.oneof(atStatus, atStatus, fc.record({ atMs: whileJobsRun(context) }));
      return fc.tuple(listOf(start, 1, 3), session).map(([starts, session]) => ({
        workload: starts.map((start) => kubectl.delete(0, session, jobRef(plan), start)),
      }));
    },
  },
  // The Job of a run is created, but the status cannot say so at first.
  cronStatusContested: {
    kinds: CRON_JOBS,
    weight: 1.5,
    forWorkload: (plan, context) =>
      fc.tuple(anyRule(note.created, note.created, note.finishedSeen), session).map(([start, session]) => ({
        faults: heldRequests(context, "update cronjobs/status", start, 200),
        workload: [{ ...kubectl.label(0, session, workloadRef(plan), { contested: "true" }), ...start }],
      })),
  },
  cronEventsLate: {
    kinds: CRON_JOBS,
    forWorkload(_plan, context) {
      const start = anyRule(note.created, note.created, note.historyTrimmed);
      return lateEvents(context, start, "jobs", "cronjobs").map((faults) => ({ faults }));
    },
  },
  // A minute passes as soon as a Job starts, so that the next run is due beside it. That comes late, because the jump
  // ends the deadlines and backoffs of all Jobs. A policy that forbids the run may then change.
  overlappingRuns: {
    kinds: CRON_JOBS,
    weight: 1.5,
    forWorkload: (plan, context) =>
      fc
        .tuple(
          fc.constantFrom("Forbid", "Forbid", "Forbid", "Replace"),
          fc.constantFrom("Forbid", "Replace", "Replace", "Allow"),
          session,
        )
        .map(([concurrencyPolicy, next, session]) => ({
          spec: { schedule: "@every 12s", concurrencyPolicy, startingDeadlineSeconds: null },
          faults: clockJumps(context, atRule(note.created, 1, Math.min(12_000, context.chaosMs)), 60_000),
          workload: [
            kubectl.patch(0, session, workloadRef(plan), { spec: { concurrencyPolicy: next } }, atRule(note.forbidden)),
          ],
        })),
  },
  // Several runs are missed.
  skippedMinutes: {
    weight: 0.7,
    forCluster(context) {
      const { plans, chaosMs } = context;
      if (!plans.some(({ kind }) => kind === "CronJob")) return null;
      const atMs = fc.integer({ min: Math.ceil(chaosMs / 2), max: chaosMs });
      const jump = fc.tuple(atMs, fc.constantFrom(60_000, 150_000, 900_000));
      return listOf(jump, 1, 2).map((jumps) => ({
        faults: jumps.flatMap(([atMs, byMs]) => clockJumps(context, { atMs }, byMs)),
      }));
    },
  },
};

function clockJumps({ cast }: FeatureContext, start: Trigger, byMs: number): readonly Fault[] {
  return cast.masters.map((target) => ({ kind: "clockJump", ...start, target, byMs }));
}

/** Returns a manually created Job that the CronJob owns, and that finishes before it has a pod. */
function manualRun({ name, namespace }: WorkloadPlan, number: number, succeeds: boolean): ManifestSpec {
  const uid = `uidOf/cronjobs/${namespace}/${name}`;
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: IMAGES.job }] } };
  const spec = { ...(succeeds ? { completions: 0 } : { activeDeadlineSeconds: 0 }), template };
  return manifest("batch/v1", "Job", namespace, `${name}-manual-${number}`, { metadata: { ownerReferences }, spec });
}
