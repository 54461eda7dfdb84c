import { mapDifference, mapGet } from "../../models/kernel/index.ts";
import type { PodWorker } from "../../models/kubelet/types.ts";
import type { Container } from "../../models/machinery/kinds/index.ts";
import type { RuntimeContainer } from "../../models/runtime/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containersOf } from "../cluster/containers.ts";
import { containerText, newest, SECOND_US, secondsText, statusNamed } from "./kubelet/pods.ts";
import { type ProbeKind, probeOf } from "./kubelet/probes.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

const KINDS = ["startup", "liveness", "readiness"] as const;

export const probesKeepTheirTimes: ClusterProperty = {
  id: "node/probes-keep-their-times",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A probe runs once in each period, after its initial delay and the startup probe, and fails after its timeout, no sooner and no later.",
  source: "kubernetes concepts, Liveness, Readiness, and Startup Probes; pkg/kubelet/prober/worker.go, doProbe",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => ({
      asks(worker, request) {
        if (request.kind !== "probe") return;
        const found = kubelet.containerOf(worker, request.containerId);
        const wrong = found && whyEarly(kubelet, worker, found.spec, found.real, request.probe);
        if (found && wrong)
          kubelet.violate(
            `makes the ${request.probe} probe of ${containerText(worker, found.spec.name)} ${wrong}`,
            worker,
          );
      },
      ended(request, outcome, tookUs) {
        if (request.kind !== "probe" || outcome.kind !== "timeout") return;
        const worker = mapGet(kubelet.state.workers, request.podUid);
        const spec = worker && kubelet.containerOf(worker, request.containerId)?.spec;
        if (worker && spec && tookUs < (probeOf(spec, request.probe)?.timeoutSeconds ?? 1) * SECOND_US)
          kubelet.violate(
            `gives up a probe of ${containerText(worker, spec.name)} after ${secondsText(tookUs)}`,
            worker,
          );
      },
      tickOf(worker) {
        if (worker.phase === "terminated" || !kubelet.state.runtime.isSynced) return;
        for (const spec of containersOf(worker.pod.spec)) {
          if ((spec.startupProbe ?? spec.livenessProbe ?? spec.readinessProbe) === undefined) continue;
          const real = newest(kubelet.snapshot(worker), spec.name);
          if (real?.state !== "running") continue;
          for (const kind of KINDS)
            if (isLate(kubelet, worker, spec, real, kind) && !isBeingSent(kubelet, real))
              kubelet.violate(`is late with the ${kind} probe of ${containerText(worker, spec.name)}`, worker);
        }
      },
    })),
};

function whyEarly(
  kubelet: KubeletView,
  worker: PodWorker,
  spec: Container,
  real: RuntimeContainer,
  kind: ProbeKind,
): string | null {
  const probe = probeOf(spec, kind);
  if (probe === undefined) return "although it has none";
  const last = kubelet.probes.of(real.id, kind);
  // The worker may begin to terminate later in the same step.
  const wasTerminating = mapGet(kubelet.before.workers, worker.uid)?.phase !== "sync";
  if (kind !== "readiness" && wasTerminating) return "while its pod terminates";
  if (hasDecided(kind, last?.result)) return "after it has decided";
  if (kind !== "startup" && kubelet.hasStarted(spec, real) === false) return "before its startup probe has passed";
  const ageUs = kubelet.wall - real.startedAt;
  if (
    !kubelet.hasJumped &&
    Math.max(ageUs, kubelet.now - real.startedNow) < (probe.initialDelaySeconds ?? 0) * SECOND_US
  )
    return `only ${secondsText(ageUs)} after its start`;
  if (last === undefined) return null;
  if (last.endedNow === Infinity) return "before the last one has ended";
  const pauseUs = kubelet.now - last.sentNow;
  return pauseUs < (probe.periodSeconds ?? 10) * SECOND_US ? `only ${secondsText(pauseUs)} after the last one` : null;
}

/**
 * Whether a probe's result is final, so that it must not run again: any result of a startup probe, or a failure of a
 * liveness probe.
 */
function hasDecided(kind: ProbeKind, result: boolean | null = null): boolean {
  return kind === "startup" ? result !== null : kind === "liveness" && result === false;
}

function isLate(kubelet: KubeletView, worker: PodWorker, spec: Container, real: RuntimeContainer, kind: ProbeKind) {
  const probe = probeOf(spec, kind);
  if (probe === undefined) return false;
  const { initialDelaySeconds = 0, periodSeconds = 10, timeoutSeconds = 1 } = probe;
  const last = kubelet.probes.of(real.id, kind);
  if (last?.endedNow === Infinity) return kubelet.now - last.sentNow >= timeoutSeconds * SECOND_US;
  if (hasDecided(kind, last?.result) || kubelet.now - kubelet.syncedNow <= SECOND_US) return false;
  if (worker.phase !== "sync" && (kind !== "readiness" || last === undefined)) return false;
  if (last !== undefined) return kubelet.now - last.endedNow > periodSeconds * SECOND_US;
  // After a restart of the kubelet, its status says whether it takes the container for started.
  const hasStarted = kubelet.hasStarted(spec, real) ?? statusNamed(kubelet.statusOf(worker), spec.name)?.started;
  if (hasStarted !== (kind !== "startup")) return false;
  return kubelet.heldUs(`${real.id} ${kind}`) > (initialDelaySeconds + periodSeconds) * SECOND_US;
}

/** Whether the latest step has made a call about a container. Its message is sent after the step. */
function isBeingSent({ before, state }: KubeletView, { id }: RuntimeContainer): boolean {
  let isNew = false;
  mapDifference(before.calls, state.calls, (_, _old, call) => {
    isNew ||= call?.about === id;
  });
  return isNew;
}
