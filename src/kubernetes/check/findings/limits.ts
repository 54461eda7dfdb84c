import { parseSeconds } from "../../../../models/kernel/duration.ts";
import { sleepOf } from "../../../../models/machinery/commands.ts";
import { parseCron } from "../../../../models/machinery/cron.ts";
import type { Container, CronJob, KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { value } from "../../../../models/machinery/quantity.ts";
import { SERVING_KINDS } from "../../cluster/driver/workloads.ts";
import { podSpecFieldOf, podSpecOf } from "../../cluster/manifests/pod-specs.ts";
import { lineOf, type Setting, settingsOf, withoutFiles } from "../application/guesses/settings.ts";
import { containersIn, finding, ofKind, type Rule } from "./context.ts";

/**
 * Rules for memory and time limits that contradict each other. No incident shows these problems, because simulated
 * containers run no code.
 */

const MI = 2 ** 20;
/** The smallest plausible memory limit. No container runtime starts a process with less. */
const MEMORY_MIN = MI;

export const memoryLimits: Rule = ({ workloads, objects }) =>
  containersIn(workloads).flatMap(({ workload, container, field }) => {
    const written = container.resources?.limits?.["memory"];
    const limit = value(written);
    const at = { field: `${field}.resources.limits.memory`, key: container.name };
    if (limit === 0) return [];
    if (limit < MEMORY_MIN)
      return finding(workload, "memory-limit-too-low", "failure", {
        ...at,
        text: `cannot start container ${container.name}: its memory limit of ${written} is less than 1 MiB`,
        fix: "write the unit Mi; m means a thousandth of a byte",
      });
    const heap = heapOf(workload, container, objects);
    if (heap === null || heap.bytes < limit) return [];
    return finding(workload, "heap-above-limit", "warning", {
      ...at,
      text: `is killed when the heap of container ${container.name} fills: ${heap.flag} leaves no room within the limit of ${written}`,
      fix: "raise the limit, or keep the heap at three quarters of it",
    });
  });

/**
 * Returns the maximum heap size that an environment variable or argument sets for Java or Node, or null. If there are
 * several flags, the last one wins.
 */
function heapOf(workload: KubeObject, container: Container, objects: readonly KubeObject[]) {
  const settings = withoutFiles(settingsOf(workload, container, objects));
  const text = settings.map(lineOf).join(" ");
  const found = [...text.matchAll(/-Xmx(\d+)([kmg])\b|--max[-_]old[-_]space[-_]size=(\d+)/gi)].at(-1);
  if (found === undefined) return null;
  const [flag, amount, unit = "m", mebibytes] = found;
  return { flag, bytes: Number(amount ?? mebibytes) * 1024 ** ("kmg".indexOf(unit.toLowerCase()) + 1) };
}

const GRACE_SECONDS = 30;

/**
 * Reports containers whose preStop hook or shutdown does not fit in the termination grace period. The grace period
 * includes the hook, and after it a program gets only two more seconds (kubernetes kuberuntime killContainer).
 */
export const gracePeriods: Rule = ({ workloads, objects }) =>
  containersIn(workloads).flatMap(({ workload, container, field }) => {
    if (!SERVING_KINDS.includes(workload.kind)) return [];
    const grace = podSpecOf(workload)?.terminationGracePeriodSeconds ?? GRACE_SECONDS;
    const { sleep, exec } = container.lifecycle?.preStop ?? {};
    const seconds = sleep?.seconds ?? sleepOf(exec?.command ?? []) / 1e6;
    if (seconds === 0 || seconds < grace) {
      const stop = shutdownTimeIn(settingsOf(workload, container, objects));
      if (stop === undefined || seconds + stop.seconds <= grace) return [];
      return finding(workload, "shutdown-beyond-grace", "warning", {
        field: `${podSpecFieldOf(workload)}.terminationGracePeriodSeconds`,
        key: container.name,
        text: `is killed while it shuts down: container ${container.name} takes up to ${stop.seconds} s (${stop.evidence})${seconds === 0 ? "" : ` after a preStop hook of ${seconds} s`}, and the grace period is ${grace} s`,
        fix: `raise terminationGracePeriodSeconds above ${seconds + stop.seconds}`,
      });
    }
    return finding(workload, "pause-beyond-grace", "warning", {
      field: `${field}.lifecycle.preStop`,
      key: container.name,
      text: `leaves container ${container.name} no time to shut down: its preStop hook sleeps ${seconds} s, and the grace period is ${grace} s`,
      fix: "raise terminationGracePeriodSeconds by the time that the program needs to stop",
    });
  });

const SHUTDOWN_TIME =
  /(?:(?:shut_?down|graceful|(?<!node[-_.]?)drain)[-_.]?(?:timeout|delay|grace[-_.]?period)|graceTimeOut|lame[-_]?duck)([\w-]*)["']?[ \t]*[=: ][ \t]*["']?(\d[\w.]*)/i;

/** The longest time that a setting gives the program for its shutdown. */
function shutdownTimeIn(settings: readonly Setting[]) {
  const times = settings.flatMap((setting) => {
    const [, unit = "", amount = ""] = SHUTDOWN_TIME.exec(lineOf(setting)) ?? [];
    const digits = amount.replaceAll("_", "");
    // Nobody means a thousand seconds or more.
    const isMs = /ms$|milli/i.test(unit) || Number(digits) >= 1000;
    const seconds = parseSeconds(isMs ? `${digits}ms` : digits);
    return seconds === null ? [] : { seconds, evidence: setting.evidence };
  });
  return times.sort((a, b) => b.seconds - a.seconds)[0];
}

/** The number of runs per hour (one every five minutes) from which a CronJob is checked for Jobs that can pile up. */
const RUNS_AN_HOUR_MAX = 12;

export const frequentJobs: Rule = (context) =>
  ofKind<CronJob>(context, "CronJob").flatMap((job) => {
    const { schedule, concurrencyPolicy = "Allow", suspend, jobTemplate } = job.spec;
    const parsed = parseCron(schedule);
    const hasDeadline =
      (jobTemplate.spec?.activeDeadlineSeconds ?? podSpecOf(job)?.activeDeadlineSeconds) !== undefined;
    if (typeof parsed === "string" || suspend === true || concurrencyPolicy !== "Allow" || hasDeadline) return [];
    const runs = parsed.everyUs > 0 ? Math.floor(3600e6 / parsed.everyUs) : parsed.minutes.length;
    if (runs < RUNS_AN_HOUR_MAX) return [];
    return finding(job, "jobs-pile-up", "warning", {
      field: "spec.schedule",
      text: `starts ${runs} Jobs an hour, even while earlier ones hang: their pods can fill the cluster`,
      fix: "set concurrencyPolicy: Forbid, and activeDeadlineSeconds",
    });
  });
