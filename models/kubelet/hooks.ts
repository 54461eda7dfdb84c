import type { Micros } from "../kernel/index.ts";
import type { LifecycleHandler } from "../machinery/kinds/index.ts";
import { allContainers } from "../machinery/restarts.ts";
import type { RuntimeContainer } from "../runtime/types.ts";
import { note } from "./notes.ts";
import { latestOf } from "./probes.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodWorker } from "./types.ts";
import { workerWith } from "./worker-with.ts";

const SECOND_US = 1_000_000;

/** The time limit of a postStart hook: about 30 years, because Kubernetes sets no limit. */
const UNLIMITED_US = 1e15;

type Hook = "postStart" | "preStop";

/**
 * Returns the hook of a running container, or undefined. The kubelet knows no hooks for a pod that is not in the API.
 */
function hookOf({ pod }: PodWorker, { container }: RuntimeContainer, hook: Hook): LifecycleHandler | undefined {
  return allContainers(pod.spec).find(({ name }) => name === container)?.lifecycle?.[hook];
}

/**
 * Runs a lifecycle hook. The kubelet performs a sleep hook itself, and sends exec and HTTP hooks to the container
 * (lifecycle/handlers.go, Run).
 */
function run(
  turn: KubeletTurn,
  worker: PodWorker,
  { id: containerId }: RuntimeContainer,
  hook: Hook,
  { exec, sleep, tcpSocket }: LifecycleHandler,
  limitUs: Micros,
): PodWorker {
  if (tcpSocket !== undefined) return turn.sleep(worker, hook, containerId, 0);
  if (sleep !== undefined)
    return turn.sleep(worker, hook, containerId, Math.min(limitUs, (sleep.seconds ?? 0) * SECOND_US));
  const request = { kind: hook, podUid: worker.uid, containerId, command: exec?.command ?? [] } as const;
  return turn.call(worker, containerId, request, limitUs);
}

/**
 * Runs the postStart hook of a container that has just started. Until the hook ends, the pod's other containers wait,
 * and the pod's status does not change (kuberuntime_container.go, startContainer, step 4). Returns null if the
 * container has no such hook.
 */
export function runPostStart(turn: KubeletTurn, worker: PodWorker, container: string): PodWorker | null {
  const started = latestOf(turn.snapshot(worker.uid), container);
  const hook = started === null ? undefined : hookOf(worker, started, "postStart");
  if (started === null || hook === undefined) return null;
  turn.note(note.postStartRuns);
  return run(turn, worker, started, "postStart", hook, UNLIMITED_US);
}

/**
 * Returns an error if the container's postStart hook uses `tcpSocket`, and otherwise null. The API server accepts such
 * a hook, but the kubelet cannot run it (lifecycle/handlers.go, Run).
 */
export function postStartError(turn: KubeletTurn, worker: PodWorker, containerId: string): string | null {
  const container = turn.snapshot(worker.uid).containers.find(({ id }) => id === containerId);
  return container && hookOf(worker, container, "postStart")?.tcpSocket ? "invalid handler: tcpSocket" : null;
}

/** The message of a failed postStart hook (lifecycle/handlers.go, Run). */
export function postStartMessage(worker: PodWorker, container: RuntimeContainer, error: string): string {
  const { exec, httpGet, tcpSocket } = hookOf(worker, container, "postStart") ?? {};
  if (tcpSocket !== undefined) return `Cannot run handler: ${error}`;
  const where = `for Container "${container.container}" in Pod "${worker.name}_${worker.namespace}(${worker.uid})" failed - error: ${error}`;
  return exec === undefined
    ? `HTTP lifecycle hook (${httpGet?.path ?? ""}) ${where}`
    : `Exec lifecycle hook ([${(exec.command ?? []).join(" ")}]) ${where}, message: ""`;
}

/**
 * Runs the preStop hook of a container that is about to be stopped. The hook counts against the grace period, and is
 * cut short when that ends (kuberuntime_container.go, executePreStopHook). Returns null if there is no hook, or no time
 * left for it.
 */
export function runPreStop(
  turn: KubeletTurn,
  worker: PodWorker,
  running: RuntimeContainer,
  graceUs: Micros,
): PodWorker | null {
  const hook = hookOf(worker, running, "preStop");
  if (hook === undefined || graceUs <= 0) return null;
  turn.note(note.preStopRuns);
  const preStops = [...worker.preStops, { containerId: running.id, killNow: turn.now + graceUs }];
  return run(turn, workerWith(worker, { preStops }), running, "preStop", hook, graceUs);
}
