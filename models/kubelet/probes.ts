import { copyWith, type Draft, type Micros, mapGet } from "../kernel/index.ts";
import { fnv32a } from "../machinery/hash.ts";
import type { Container, Pod, Probe } from "../machinery/kinds/index.ts";
import { isPodReady, isSidecar } from "../machinery/pods.ts";
import type { PodSnapshot, RuntimeContainer } from "../runtime/types.ts";
import { note } from "./notes.ts";
import type { KubeletTurn } from "./turn.ts";
import type { CriCall, PodWorker, Probing } from "./types.ts";
import { workerWith } from "./worker-with.ts";

type ProbeKind = Probing["probe"];

const KINDS: readonly ProbeKind[] = ["startup", "liveness", "readiness"];
const SECOND_US = 1_000_000;

/** Returns the newest container with the given name, or null. */
export function latestOf({ containers }: PodSnapshot, name: string): RuntimeContainer | null {
  for (let i = containers.length - 1; i >= 0; i--) if (containers[i]!.container === name) return containers[i]!;
  return null;
}

function probeOf(container: Container, kind: ProbeKind): Probe | undefined {
  switch (kind) {
    case "startup":
      return container.startupProbe;
    case "liveness":
      return container.livenessProbe;
    case "readiness":
      return container.readinessProbe;
  }
}

/**
 * Whether a container runs and has passed its startup probe, if it has one (pkg/kubelet/prober/prober_manager.go,
 * isContainerStarted). A pod that was already terminating when the kubelet started is not probed, and counts as
 * started.
 */
export function isStarted(worker: PodWorker, container: Container, running: RuntimeContainer | null): boolean {
  if (running?.state !== "running") return false;
  if (container.startupProbe === undefined) return true;
  const result = resultOf(worker, "startup", running.id);
  return result === null ? worker.phase !== "sync" : result === "success";
}

/**
 * Whether a container has started and passes its readiness probe, if it has one (prober_manager.go, UpdatePodStatus).
 */
export function isReady(worker: PodWorker, container: Container, running: RuntimeContainer | null): boolean {
  if (running === null || !isStarted(worker, container, running)) return false;
  if (container.readinessProbe === undefined) return true;
  const result = resultOf(worker, "readiness", running.id);
  return result === null ? worker.phase !== "sync" && isPodReady(worker.pod) : result === "success";
}

/** Returns the current result of a container's probe, or null if there is no such probe. */
export function resultOf(worker: PodWorker, kind: ProbeKind, containerId: string): Probing["result"] | null {
  for (const one of worker.probes) if (one.probe === kind && one.containerId === containerId) return one.result;
  return null;
}

/**
 * Returns the pod worker with its list of probes updated to match the containers that run now. Liveness and readiness
 * probes wait until the startup probe has passed. In a terminating pod only readiness is still probed, and the other
 * probes keep their last result (prober_manager.go, StopLivenessAndStartup).
 */
export function updatedProbes(turn: KubeletTurn, worker: PodWorker): PodWorker {
  const { pod, phase } = worker;
  const snapshot = turn.snapshot(worker.uid);
  const probes: Probing[] = [];
  for (const container of probed(pod)) {
    const running = latestOf(snapshot, container.name);
    if (running?.state !== "running") continue;
    for (const kind of KINDS) {
      const probe = probeOf(container, kind);
      if (probe === undefined) continue;
      const known = worker.probes.find((one) => one.probe === kind && one.containerId === running.id);
      if (phase !== "sync" && (known === undefined || kind !== "readiness")) {
        if (known !== undefined) probes.push(stopped(known));
        continue;
      }
      const one = known ?? firstProbing(turn, worker, container, kind, running);
      const hasStarted = !probes.some((other) => other.containerId === running.id && isStarting(other));
      probes.push(hasStarted ? schedule(turn, worker, probe, running, one) : one);
    }
  }
  const isSame = probes.length === worker.probes.length && probes.every((one, at) => one === worker.probes[at]);
  return isSame ? worker : workerWith(worker, { probes });
}

function isStarting({ probe, result }: Probing): boolean {
  return probe === "startup" && result !== "success";
}

function stopped(one: Probing): Probing {
  if (one.dueNow === 0 && one.call === "") return one;
  const after = copyOf(one);
  after.dueNow = 0;
  after.call = "";
  return after;
}

/** The containers that may have probes: sidecars and main containers. */
function probed({ spec }: Pod): readonly Container[] {
  if (spec.initContainers === undefined) return spec.containers;
  return [...spec.initContainers.filter(isSidecar), ...spec.containers];
}

function firstProbing(
  turn: KubeletTurn,
  worker: PodWorker,
  container: Container,
  probe: ProbeKind,
  running: RuntimeContainer,
): Probing {
  const result = keptResult(turn, worker, probe, running) ?? INITIAL[probe];
  return {
    container: container.name,
    probe,
    containerId: running.id,
    result,
    last: "",
    run: 0,
    onHold: false,
    dueNow: 0,
    call: "",
  };
}

/** The result of each kind of probe before it has run for the first time (prober/worker.go, newWorker). */
const INITIAL: Readonly<Record<ProbeKind, Probing["result"]>> = {
  startup: "unknown",
  liveness: "success",
  readiness: "failure",
};

/**
 * A container keeps its readiness across a kubelet restart only if it started at least this long before the restart
 * (prober_manager.go, kubeletRestartGracePeriod).
 */
const RESTART_GRACE_US = 10 * SECOND_US;

/**
 * Returns the probe result that a container keeps across a kubelet restart, or null. Containers that started more than
 * 10 s before the restart keep their readiness until a probe says otherwise (KEP-4781; prober/worker.go, doProbe;
 * setReadyStateOnKubeletRestart). A readiness probe counts as passed if the whole pod was ready. As in Kubernetes 1.36,
 * a startup probe always counts as passed: the first status is computed before the pod has probes, and says that the
 * container has started (kubernetes#142305).
 */
function keptResult(
  turn: KubeletTurn,
  { pod }: PodWorker,
  probe: ProbeKind,
  running: RuntimeContainer,
): Probing["result"] | null {
  if (probe === "liveness" || running.startedAt >= turn.state.bootedWall - RESTART_GRACE_US) return null;
  if (probe === "readiness" && !isPodReady(pod)) return null;
  turn.note(note.readinessKept);
  return "success";
}

/** Schedules the first run of a probe, unless it is scheduled or has ended. */
function schedule(
  turn: KubeletTurn,
  worker: PodWorker,
  probe: Probe,
  running: RuntimeContainer,
  one: Probing,
): Probing {
  if (one.dueNow !== 0 || one.onHold || one.call !== "") return one;
  if (one.probe === "startup" && one.result === "success") return one;
  return copyWith(one, { dueNow: firstProbeNow(turn, worker, probe, running, one) });
}

/**
 * Returns the time of a probe's first run. A probe runs once per period. The periods are counted from when the kubelet
 * first heard of the pod, and those within the initial delay are skipped (prober/worker.go, run). A readiness probe
 * instead runs at once, and its periods are counted from then on (prober_manager.go, UpdatePodStatus).
 */
function firstProbeNow(
  turn: KubeletTurn,
  { addedNow, uid }: PodWorker,
  { initialDelaySeconds = 0, periodSeconds = 10 }: Probe,
  running: RuntimeContainer,
  { container, probe }: Probing,
): Micros {
  const periodUs = periodSeconds * SECOND_US;
  const delayUs = Math.max(0, initialDelaySeconds * SECOND_US - Math.max(0, turn.wall - running.startedAt));
  // A kubelet that has just started spreads the first probes over their period: here by a hash, in the real one at
  // random.
  const isFresh = addedNow - turn.state.bootedNow < periodUs;
  const phaseUs = isFresh ? Math.floor(((fnv32a(`${uid}/${container}/${probe}`) % 1000) / 1000) * periodUs) : 0;
  const sinceNow = probe === "readiness" ? turn.now : addedNow + phaseUs;
  const ticks = Math.max(0, Math.ceil((turn.now + delayUs - sinceNow) / periodUs));
  return Math.max(1, sinceNow + ticks * periodUs);
}

/** Starts the probes that are due. A probe whose last call has no answer yet is skipped (prober/worker.go, doProbe). */
export function runDueProbes(turn: KubeletTurn, worker: PodWorker): PodWorker {
  let probes: Probing[] | null = null;
  for (let at = 0; at < worker.probes.length; at++) {
    const one = worker.probes[at]!;
    if (one.dueNow === 0 || one.dueNow > turn.now) continue;
    probes ??= worker.probes.slice();
    probes[at] = dueProbe(turn, worker, one);
  }
  return probes === null ? worker : workerWith(worker, { probes });
}

function dueProbe(turn: KubeletTurn, worker: PodWorker, one: Probing): Probing {
  const { periodSeconds = 10, timeoutSeconds = 1 } = specOf(worker, one) ?? {};
  const after = copyOf(one);
  after.dueNow = turn.now + periodSeconds * SECOND_US;
  if (one.call !== "") return after;
  const { containerId, probe } = one;
  const request = { kind: "probe", podUid: worker.uid, containerId, probe } as const;
  after.call = turn.ask(worker.uid, containerId, request, timeoutSeconds * SECOND_US);
  return after;
}

/**
 * Returns a mutable copy of a probe's state. Probes run often, and one object literal is many times faster than a
 * spread.
 */
function copyOf(one: Probing): Draft<Probing> {
  return {
    container: one.container,
    probe: one.probe,
    containerId: one.containerId,
    result: one.result,
    last: one.last,
    run: one.run,
    onHold: one.onHold,
    dueNow: one.dueNow,
    call: one.call,
  };
}

function specOf({ pod }: PodWorker, { container, probe }: Probing): Probe | undefined {
  for (const one of probed(pod)) if (one.name === container) return probeOf(one, probe);
  return undefined;
}

/**
 * Handles a probe that could not be run, by discarding the attempt (prober/worker.go, doProbe: "Prober error, throw
 * away the result").
 */
export function probeErred(turn: KubeletTurn, { podUid, id }: CriCall): void {
  const worker = mapGet(turn.state.workers, podUid);
  if (worker === undefined) return;
  turn.note(note.probeErred);
  turn.keep(
    workerWith(worker, { probes: worker.probes.map((one) => (one.call === id ? copyWith(one, { call: "" }) : one)) }),
  );
}

/**
 * Handles the outcome of one run of a probe. The probe's result changes when the number of equal outcomes in a row
 * reaches the threshold (prober/worker.go, doProbe).
 */
export function probeAnswered(turn: KubeletTurn, { podUid, id }: CriCall, success: boolean): void {
  const worker = mapGet(turn.state.workers, podUid);
  const one = worker?.probes.find((probing) => probing.call === id);
  if (worker === undefined || one === undefined) return;
  const { failureThreshold = 3, successThreshold = 1 } = specOf(worker, one) ?? {};
  turn.note(success ? note.probePassed : note.probeFailed);
  const after = copyOf(one);
  after.call = "";
  after.last = success ? "success" : "failure";
  after.run = one.last === after.last ? one.run + 1 : 1;
  const decides = after.run >= (success ? successThreshold : failureThreshold);
  if (decides) after.result = after.last;
  // The container is killed for this failure, so it is not probed again.
  after.onHold = decides && !success && one.probe !== "readiness";
  if (after.onHold || (one.probe === "startup" && after.result === "success")) after.dueNow = 0;
  turn.keep(workerWith(worker, { probes: worker.probes.with(worker.probes.indexOf(one), after) }));
  if (after.result !== one.result) turn.dirty.add(worker.uid);
}
