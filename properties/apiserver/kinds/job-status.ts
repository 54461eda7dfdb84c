/**
 * The validation rules for the status of a Job (kubernetes pkg/apis/batch/validation: validateJobStatus,
 * ValidateJobStatusUpdate).
 */
import { isTrue } from "../../cluster/objects.ts";
import { type Rule, rule, type Value } from "./shape.ts";
import { notNegative, partsOfCount, sizeOf } from "./values.ts";

const EARLY = "2025-01-01T00:00:00Z";
const LATE = "2027-01-01T00:00:00Z";
const has = ({ status }: Value, type: string) => isTrue(status?.conditions, type);
const isFinished = (job: Value) => has(job, "Complete") || has(job, "Failed");

/** Returns a patch that gives a Job the conditions in `types`, and a status without active pods. */
function ended(types: readonly string[], more: object = {}) {
  const conditions = types.map((type) => ({ type, status: "True" }));
  const completionTime = types.includes("Complete") ? LATE : null;
  return {
    status: { conditions, active: 0, ready: 0, terminating: 0, uncountedTerminatedPods: null, completionTime, ...more },
  };
}

const COMPLETE = ["SuccessCriteriaMet", "Complete"];
const FAILED = ["FailureTarget", "Failed"];

export const JOB_STATUS_CHANGES: readonly Rule[] = [
  notNegative("active", "succeeded", "failed", "ready", "terminating"),
  partsOfCount("active", "ready"),
  rule(
    "must announce its end, and have only one",
    (job) =>
      (!has(job, "Failed") || has(job, "FailureTarget")) &&
      (!has(job, "Complete") || (has(job, "SuccessCriteriaMet") && !has(job, "FailureTarget"))),
    ...[COMPLETE, FAILED, ["Complete"], ["Failed"], [...COMPLETE, "FailureTarget"]].map((types) => ended(types)),
  ),
  rule(
    "must have a completion time after its start if it is complete, and only then",
    (job) => {
      const { startTime = "", completionTime } = job.status ?? {};
      return has(job, "Complete") ? completionTime >= startTime : completionTime === undefined;
    },
    ended(COMPLETE, { completionTime: null }),
    ended(COMPLETE, { completionTime: EARLY }),
    ended(FAILED, { completionTime: LATE }),
  ),
  rule(
    "must have started, and have no pods left, if it has finished",
    (job) => {
      const {
        active,
        terminating,
        startTime,
        uncountedTerminatedPods: { failed, succeeded } = {} as Value,
      } = job.status ?? {};
      const hasStarted = startTime !== undefined || (job.spec.suspend && job.spec.completions === 0);
      return !isFinished(job) || (hasStarted && !active && !terminating && sizeOf(failed) + sizeOf(succeeded) === 0);
    },
    ...[
      { active: 1 },
      { terminating: 1 },
      { uncountedTerminatedPods: { failed: ["a"] } },
      { uncountedTerminatedPods: { succeeded: ["a"] } },
    ].map((more) => ended(FAILED, more)),
  ),
  rule(
    "must keep the conditions of its end",
    (job, old) => [...COMPLETE, ...FAILED].every((type) => has(job, type) || !has(old, type)),
    ended([]),
  ),
  rule(
    "must not count fewer pods, unless it is indexed and may shrink",
    ({ spec, status = {} }, { status: old = {} }) =>
      (status.failed ?? 0) >= (old.failed ?? 0) &&
      ((status.succeeded ?? 0) >= (old.succeeded ?? 0) ||
        (spec.completionMode === "Indexed" && spec.completions === spec.parallelism)),
    { status: { failed: 0 } },
    { status: { succeeded: 0 } },
  ),
  rule(
    "must keep its times, except its start while it is suspended or resumes",
    (job, old) => {
      const now = job.status ?? {};
      const before = old.status ?? {};
      const mayStartAgain = job.spec.suspend || (has(old, "Suspended") && !has(job, "Suspended"));
      const isKept = (name: string) => before[name] === undefined || now[name] === before[name];
      return (mayStartAgain || isKept("startTime")) && isKept("completionTime");
    },
    { status: { startTime: EARLY } },
  ),
];

const started = { startTime: "2026-01-01T00:00:00Z" };
const conditions = (...types: string[]) => types.map((type) => ({ type, status: "True" }));

/**
 * Jobs in different states, such as suspended, on which runs test status updates, because the validity of an update
 * depends on the state. Each is given as a patch of a small valid Job.
 */
export const JOB_STATES: readonly object[] = [
  { spec: { suspend: true } },
  { spec: { suspend: true }, status: { ...started, conditions: conditions("Suspended") } },
  {
    spec: { completionMode: "Indexed", completions: 2, parallelism: 2 },
    status: { ...started, succeeded: 1, failed: 1 },
  },
  { status: { ...started, active: 1, succeeded: 1 } },
  { status: { ...started, conditions: conditions("FailureTarget", "Failed") } },
  {
    status: {
      ...started,
      completionTime: started.startTime,
      conditions: conditions("SuccessCriteriaMet", "Complete"),
    },
  },
];
