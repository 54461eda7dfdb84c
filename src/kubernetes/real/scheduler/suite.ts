/** The suite `scheduler` with Kubernetes' own scheduler in place of its model. */
import { note } from "../../../../models/scheduler/notes.ts";
import { noLostWakeUps } from "../../../../properties/workloads/no-lost-wake-ups.ts";
import { schedulerSuite } from "../../suites/scheduler/suite.ts";
import type { ClusterSuite } from "../../suites/shared/suite-base.ts";
import type { RealBuild } from "../build/index.ts";
import { withRealComponents } from "../suite.ts";
import { realScheduler } from "./machine.ts";

/** These properties and situations read the model's cache, the order of its queue, or its notes. */
const UNFIT = [
  "cache-is-what-is-bound",
  "snapshots-are-fresh",
  "victims-go-first",
  "statuses-say-why",
  "nominations-follow-statuses",
  "queue-is-in-order",
  "retries-back-off",
  "retries-are-on-time",
  "waits-end",
  "bindings-fail-for-a-reason",
  "no-pod-is-lost",
  "helpful-events-requeue",
  ...[
    "bind-failed",
    "bind-unknown",
    "event-came-in-flight",
    "event-came-just-in-time",
    "event-was-no-hint",
    "backed-off",
    "leftover-flushed",
    "node-gone-with-pods",
    "volumes-bound-late",
  ].map((name) => `sometimes/${name}`),
].map((name) => `scheduler/${name}`);

/** The notes that a process with the real scheduler makes too. */
const KEPT = [note.leads, note.exited, note.restarted, note.forgotten, note.preemptionFailed].map(({ name }) => name);

/** @param applied the ids of the known findings whose fixes the scheduler applies */
export function realSchedulerSuite(build: RealBuild, applied: readonly string[] = []): ClusterSuite {
  return withRealComponents(schedulerSuite, build, {
    kind: "scheduler",
    binary: "kube-scheduler",
    subject: "the scheduler",
    components: ["scheduler"],
    text: `The scheduler is that of ${build.origin}`,
    machine: (config) => realScheduler(config, { fixes: build.fixes, applied, isCompared: false }),
    properties: [],
    unfit: [...UNFIT, noLostWakeUps.id],
    replaces: (rule) => rule.startsWith("scheduler/") && !KEPT.includes(rule),
  });
}
