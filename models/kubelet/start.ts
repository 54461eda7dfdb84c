import type { Micros } from "../kernel/index.ts";
import type { Container, ContainerStatus } from "../machinery/kinds/index.ts";
import { isSidecar } from "../machinery/pods.ts";
import type { RuntimeContainer } from "../runtime/types.ts";
import { containerHash, type PodActions, usableSandbox } from "./actions.ts";
import { backoffLeft, durationText, hasExpired, lengthened } from "./backoff.ts";
import { note } from "./notes.ts";
import { probeFailuresOf } from "./probe-failures.ts";
import { latestOf } from "./probes.ts";
import { endOf } from "./program-end.ts";
import { areSecretsListed, CONFIG_ERROR, configError, FAILED_MOUNT, mountError, warn } from "./secrets.ts";
import { removeDead } from "./stop.ts";
import type { KubeletTurn } from "./turn.ts";
import type { PodWorker, WaitReason } from "./types.ts";
import { ATTACHMENT_US, askForVolume, missingVolume } from "./volumes.ts";
import { workerWith } from "./worker-with.ts";

const SECOND_US = 1_000_000;

/**
 * Starts the first of a pod's containers that may start now, with init containers first. If there is none, removes the
 * pod's dead containers from the runtime.
 */
export function startNext(turn: KubeletTurn, given: PodWorker, actions: PodActions): PodWorker {
  let worker = given;
  for (const container of [...actions.inits, ...actions.starts]) {
    if (worker.failedStarts.includes(container.name)) continue;
    const isInit = actions.inits.includes(container);
    const tried = tryStart(turn, worker, container);
    if (tried.calls !== worker.calls) return tried;
    worker = { ...tried, dueNow: earlier(worker.dueNow, tried.dueNow) };
    // The containers after an init container wait until it has run.
    if (isInit && container.restartPolicy !== "Always") return worker;
  }
  return removeDead(turn, worker);
}

/** Creates a container once its backoff is over and its image is pulled (kuberuntime_manager.go, start). */
function tryStart(turn: KubeletTurn, worker: PodWorker, container: Container): PodWorker {
  const snapshot = turn.snapshot(worker.uid);
  const wait = waitOf(worker, container.name);
  if (wait !== null && wait.untilNow > turn.now && wait.reason !== "CrashLoopBackOff")
    return workerWith(worker, { dueNow: wait.untilNow });
  const latest = latestOf(snapshot, container.name);
  const left = latest?.state === "exited" ? crashBackoff(turn, worker, container, latest) : 0;
  if (latest !== null && left > 0) {
    const backoff = worker.backoffs.find(({ key }) => key === containerHash(container))!;
    const message = `back-off ${durationText(backoff.us)} restarting failed container=${container.name} pod=${worker.name}_${worker.namespace}(${worker.uid})`;
    if (wait?.reason !== "CrashLoopBackOff") turn.note(note.crashLoop);
    return waits(worker, container.name, "CrashLoopBackOff", message, turn.now + left);
  }
  const counted = latest?.state === "exited" ? countRestart(turn, worker, container, latest) : worker;
  return withImage(turn, counted, container);
}

export function crashBackoff(
  turn: KubeletTurn,
  worker: PodWorker,
  container: Container,
  latest: RuntimeContainer,
): Micros {
  const sandbox = usableSandbox(turn.snapshot(worker.uid));
  // After a restart of the whole pod: the wait was before it.
  if (turn.state.runtime.restartUnit === "pod" && latest.sandboxId !== sandbox?.id) return 0;
  const { backoffMaxUs } = turn.config;
  return backoffLeft(worker.backoffs, containerHash(container), latest.finishedAt, turn.wall, backoffMaxUs);
}

/** Records a container restart by doubling the backoff before the next one, even if this restart then fails. */
function countRestart(turn: KubeletTurn, worker: PodWorker, container: Container, latest: RuntimeContainer): PodWorker {
  const { backoffUs, backoffMaxUs } = turn.config;
  const key = containerHash(container);
  const known = worker.backoffs.find((one) => one.key === key);
  if (known !== undefined && hasExpired(known, latest.finishedAt, backoffMaxUs)) turn.note(note.backoffForgotten);
  turn.note(note.containerRestarts);
  const backoffs = lengthened(worker.backoffs, key, latest.finishedAt, turn.wall, backoffUs, backoffMaxUs);
  return workerWith(worker, { backoffs });
}

/** Pulls the image if the pull policy demands it, then creates the container (pkg/kubelet/images/image_manager.go). */
function withImage(turn: KubeletTurn, worker: PodWorker, container: Container): PodWorker {
  const { image = "", imagePullPolicy = "IfNotPresent", name } = container;
  const isThere = turn.state.runtime.images.includes(image);
  if (imagePullPolicy === "Never" && !isThere) {
    const message = `Container image "${image}" is not present with pull policy of Never`;
    return waits(worker, name, "ErrImageNeverPull", message, turn.now + turn.config.syncBackoffUs);
  }
  if (imagePullPolicy === "Never" || (isThere && imagePullPolicy !== "Always")) return create(turn, worker, container);
  const wait = waitOf(worker, name);
  const backoff = worker.backoffs.find(({ key }) => key === imageKey(image));
  const left = backoff === undefined ? 0 : backoff.us - (turn.wall - backoff.at);
  if (left > 0) {
    turn.note(note.imageBackoff);
    return waits(worker, name, "ImagePullBackOff", pullBackoffMessage(image, wait), turn.now + left);
  }
  const request = { kind: "pullImage", podUid: worker.uid, image } as const;
  return turn.call(worker, containerHash(container), request);
}

/** Returns the ImagePullBackOff message, which repeats the last pull error (image_manager.go, pullImage). */
function pullBackoffMessage(image: string, wait: WaitReason | null): string {
  if (wait?.reason === "ImagePullBackOff") return wait.message;
  const why = wait?.reason === "ErrImagePull" ? `: ErrImagePull: ${wait.message}` : "";
  return `Back-off pulling image "${image}"${why}`;
}

export function imageKey(image: string): string {
  return `image:${image}`;
}

/** Creates a container in the pod's sandbox. */
export function create(turn: KubeletTurn, worker: PodWorker, container: Container): PodWorker {
  const snapshot = turn.snapshot(worker.uid);
  const sandbox = usableSandbox(snapshot);
  if (sandbox === null) return worker;
  const error = turn.config.awaitsSecrets ? configError(turn, worker, container) : null;
  if (error !== null) {
    turn.note(note.variableMissing);
    if (waitOf(worker, container.name)?.message !== error)
      warn(turn, worker, container.name, "Failed", `Error: ${error}`);
    return waits(worker, container.name, CONFIG_ERROR, error, turn.now + turn.config.syncBackoffUs);
  }
  turn.note(note.containerStarts);
  const attempt = nextAttempt(turn, worker, container);
  const request = {
    kind: "createContainer",
    podUid: worker.uid,
    sandboxId: sandbox.id,
    container: container.name,
    attempt,
    image: container.image ?? "",
    hash: containerHash(container),
    ...endOf(worker.pod, container, turn.config.readsCommands),
    ...probeFailuresOf(worker.pod, attempt),
  } as const;
  return turn.call(worker, container.name, request);
}

/**
 * The restart count of the next container (kuberuntime_container.go, startContainer). The runtime may have lost the
 * previous container, so the count in the pod's status matters too.
 */
function nextAttempt(turn: KubeletTurn, worker: PodWorker, { name }: Container): number {
  const { containerStatuses = [], initContainerStatuses = [] } = turn.statusOf(worker);
  const reported = [...containerStatuses, ...initContainerStatuses].find((status) => status.name === name);
  const reportedCount = reported?.restartCount ?? 0;
  const latest = latestOf(turn.snapshot(worker.uid), name);
  if (latest !== null) return Math.max(latest.attempt, reportedCount) + 1;
  return reportedCount + (isUncounted(reported) ? 1 : 0);
}

/**
 * Whether the restart count in a reported status does not yet include the upcoming restart. The count already includes
 * it if the container had disappeared from the runtime: see `unseenStatus`.
 */
function isUncounted(reported: ContainerStatus | undefined): boolean {
  if (reported?.state?.running !== undefined || reported?.state?.terminated !== undefined) return true;
  return reported?.lastState?.terminated?.containerID !== undefined;
}

/**
 * Records that a container must not start before `untilNow`. The container's status shows the reason and the message.
 */
export function waits(
  worker: PodWorker,
  container: string,
  reason: string,
  message: string,
  untilNow: Micros,
): PodWorker {
  const old = waitOf(worker, container);
  if (old?.reason === reason && old.untilNow === untilNow) return workerWith(worker, { dueNow: untilNow });
  const waiting = [...worker.waiting.filter((one) => one !== old), { container, reason, message, untilNow }];
  return workerWith(worker, { waiting, dueNow: untilNow });
}

function waitOf({ waiting }: PodWorker, container: string): WaitReason | null {
  return waiting.find((one) => one.container === container) ?? null;
}

export function makeSandbox(turn: KubeletTurn, worker: PodWorker, attempt: number): PodWorker {
  const wait = waitOf(worker, "");
  if (wait !== null && wait.untilNow > turn.now) return workerWith(worker, { dueNow: wait.untilNow });
  if (worker.pod.spec.hostNetwork !== true && turn.state.runtime.podCIDR === "") {
    // Without a network, only pods on the host's network start (kubelet.go, SyncPod); the next attempt follows after 1
    // s (pod_workers.go, backOffOnTransientErrorPeriod).
    turn.note(note.podWithoutNetwork);
    const message = "network is not ready: container runtime network not ready: cni plugin not initialized";
    return waits(worker, "", "NetworkNotReady", message, turn.now + SECOND_US);
  }
  if (turn.config.awaitsSecrets && !worker.isMounted) return mount(turn, worker, attempt);
  const claim = missingVolume(turn, worker);
  if (claim !== null) {
    turn.note(note.volumeAwaited);
    askForVolume(turn, worker, claim);
    return waits(worker, "", "FailedAttachVolume", `claim ${claim} is not attached`, turn.now + ATTACHMENT_US);
  }
  if (attempt > 0) turn.note(note.sandboxChanged);
  const { uid: podUid, namespace: podNamespace, name: podName } = worker;
  const hostNetwork = worker.pod.spec.hostNetwork === true;
  const hostPorts = hostNetwork ? hostPortsOf(worker) : [];
  const request = { kind: "runPodSandbox", podUid, podNamespace, podName, attempt, hostNetwork, hostPorts } as const;
  return turn.call(worker, "", request);
}

/** The longest wait between two attempts to mount a volume (nestedpendingoperations, exponentialbackoff). */
const MOUNT_RETRY_US = 122 * SECOND_US;

/**
 * Mounts a pod's volumes and creates its sandbox, once the Secrets and ConfigMaps of the volumes exist
 * (WaitForAttachAndMount).
 */
function mount(turn: KubeletTurn, worker: PodWorker, attempt: number): PodWorker {
  if (!areSecretsListed(turn, worker)) return worker;
  const error = mountError(turn, worker);
  if (error === null) return makeSandbox(turn, workerWith(worker, { isMounted: true }), attempt);
  turn.note(note.mountFailed);
  if (waitOf(worker, "")?.message !== error) warn(turn, worker, "", FAILED_MOUNT, error);
  return waits(worker, "", FAILED_MOUNT, error, turn.now + MOUNT_RETRY_US);
}

/**
 * Returns the ports of a pod's main containers and sidecars, for the configuration of its sandbox: each `hostPort`, or
 * else the `containerPort` (kuberuntime_sandbox.go, generatePodSandboxConfig).
 */
function hostPortsOf({ pod }: PodWorker): readonly number[] {
  const containers = [...(pod.spec.initContainers ?? []).filter(isSidecar), ...pod.spec.containers];
  return containers.flatMap(({ ports = [] }) => ports.map(({ hostPort, containerPort }) => hostPort ?? containerPort));
}

/** The earlier of two times, where 0 means "never". */
export function earlier(one: Micros, other: Micros): Micros {
  if (one === 0 || other === 0) return one + other;
  return Math.min(one, other);
}
