/** Computes how long a cluster may show no change while a timer that the manifests set is still running. */
import { sleepOf } from "../../../models/machinery/commands.ts";
import type { Container, KubeObject, Pod, PodSpec } from "../../../models/machinery/kinds/index.ts";
import { isPodReady, isPodTerminal } from "../../../models/machinery/pods.ts";
import { sumBy } from "../../engine/simulator/collections.ts";
import { probeSecondsOf } from "../cluster/driver/workloads.ts";
import { podSpecOf } from "../cluster/manifests/index.ts";

/** The longest timer that the simulation waits for. A longer one is treated as never expiring. */
export const TIMER_SECONDS_MAX = 7200;
/** The longest time after which the scheduler retries an unschedulable pod: five minutes. */
const RESCHEDULING_SECONDS = 300;

/** The longest time that the probes and hooks of a workload's pod take to make it ready. */
export function startTimerSeconds(object: KubeObject): number {
  const { containers = [], initContainers = [] } = podSpecOf(object) ?? {};
  return Math.min(TIMER_SECONDS_MAX, sumBy(initContainers, timerOf) + Math.max(0, ...containers.map(timerOf)));
}

function timerOf(container: Container): number {
  const { sleep, exec } = container.lifecycle?.postStart ?? {};
  return probeSecondsOf(container) + (sleep?.seconds ?? sleepOf(exec?.command ?? []) / 1e6);
}

/**
 * Returns the duration of the longest timer that may be running for a pod.
 *
 * @param lost the nodes that have no power or no network
 * @param startSeconds the time that the pod's programs take to start
 */
export function runningTimerSeconds(pod: Pod, lost: ReadonlySet<string>, startSeconds: number): number {
  const { metadata, spec } = pod;
  const isLeaving = metadata.deletionTimestamp !== undefined;
  if (isPodTerminal(pod)) return 0;
  if (lost.has(spec.nodeName ?? "")) return isLeaving ? 0 : longestToleration(spec);
  if (isLeaving) return Math.min(TIMER_SECONDS_MAX, spec.terminationGracePeriodSeconds ?? 0);
  if ((spec.nodeName ?? "") === "") return RESCHEDULING_SECONDS;
  return startSeconds + (isPodReady(pod) ? 0 : startTimerSeconds(pod));
}

function longestToleration({ tolerations = [] }: PodSpec): number {
  const seconds = tolerations.map(({ tolerationSeconds = 0 }) => tolerationSeconds);
  return Math.max(0, ...seconds.filter((value) => value <= TIMER_SECONDS_MAX));
}
