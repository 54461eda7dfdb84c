import type { Micros } from "../../models/kernel/index.ts";
import type { PodWorker } from "../../models/kubelet/types.ts";
import type { Container, ContainerStatus } from "../../models/machinery/kinds/index.ts";
import { timeOf } from "../../models/machinery/time.ts";
import type { PodSnapshot, RuntimeContainer } from "../../models/runtime/types.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containersOf, restartsAfter } from "../cluster/containers.ts";
import { microsOf } from "../cluster/objects.ts";
import { containerText, newest, runsToEnd, SECOND_US, statusNamed } from "./kubelet/pods.ts";
import { checkStatuses } from "./kubelet/statuses.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

/**
 * Checks that container statuses match what the runtime has told the kubelet, and the outcomes of the kubelet's probes.
 */
export const containerStatusesAreTrue: ClusterProperty = {
  id: "node/container-statuses-are-true",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A container's status has its state, times, exit codes and restart count, and is started and ready exactly as the thresholds of its probes say.",
  source:
    "kubernetes core/v1 ContainerStatus; pkg/kubelet/kubelet_pods.go, convertToAPIContainerStatuses; pkg/kubelet/prober/prober_manager.go, UpdatePodStatus",
  monitor: (context) =>
    watchKubelets(context, (kubelet) =>
      checkStatuses(kubelet, (worker, status, old) => {
        for (const spec of containersOf(worker.pod.spec)) {
          const own = statusNamed(status, spec.name);
          if (own === undefined) return `no status of ${containerText(worker, spec.name)}`;
          const real = newest(kubelet.snapshot(worker), spec.name);
          const wrong =
            wrongState(worker, spec, real, own) ??
            wrongHistory(kubelet.snapshot(worker), real, own) ??
            wrongCount(real, own, statusNamed(old ?? worker.pod.status, spec.name)) ??
            wrongReadiness(kubelet, worker, spec, real, own, statusNamed(old, spec.name));
          if (wrong !== null) return `${containerText(worker, spec.name)} ${wrong}`;
        }
        return null;
      }),
    ),
};

function wrongState(
  { pod, phase }: PodWorker,
  spec: Container,
  real: RuntimeContainer | undefined,
  { state, lastState, containerID, image }: ContainerStatus,
): string | null {
  const runs = real?.state === "running";
  if (runs !== (state?.running !== undefined))
    return runs ? "as not running, but it runs" : "as running, but it is not";
  if (real === undefined) return null;
  if (!containerID?.endsWith(`://${real.id}`) || image !== real.image)
    return "with the id or image of another container";
  if (real.state !== "exited") return null;
  const code = (state?.terminated ?? lastState?.terminated)?.exitCode;
  if (code !== real.exitCode) return `with exit code ${code ?? "none"}, but it has ended with ${real.exitCode}`;
  const mayWait = phase === "sync" && restartsAfter(pod.spec, spec, real.exitCode);
  return state?.terminated !== undefined || mayWait ? null : "as waiting, but it does not restart";
}

/**
 * Describes an error in a container status's start and finish times, or in the termination of its previous run. Returns
 * null if there is none.
 */
function wrongHistory(
  { containers }: PodSnapshot,
  real: RuntimeContainer | undefined,
  { state, lastState }: ContainerStatus,
): string | null {
  if (real === undefined || real.state === "created") return null;
  const wrongTime = (field: string, time: string | undefined, us: Micros) =>
    Math.abs(microsOf(time ?? "") - us) < SECOND_US ? null : describeMismatch(field, timeOf(us), time);
  const end = real.state === "exited" ? (state?.terminated ?? lastState?.terminated) : undefined;
  const wrong =
    wrongTime("startedAt", (state?.running ?? end)?.startedAt, real.startedAt) ??
    (end && wrongTime("finishedAt", end.finishedAt, real.finishedAt));
  if (wrong) return `with the wrong ${wrong}`;
  const last = containers.findLast((one) => one !== real && one.container === real.container && one.state === "exited");
  if (last === undefined || state?.waiting !== undefined) return null;
  return lastState?.terminated?.containerID?.endsWith(`://${last.id}`) ? null : "without the end of its last run";
}

function wrongCount(real: RuntimeContainer | undefined, own: ContainerStatus, old: ContainerStatus | undefined) {
  const count = Math.max(real?.attempt ?? 0, old?.restartCount ?? 0);
  // A container that the runtime has lost, or has removed so that all start again, may count once.
  const isGone = real === undefined && (old?.state?.running ?? old?.state?.terminated) !== undefined;
  if (isGone && own.restartCount === count + 1) return null;
  return own.restartCount === count
    ? null
    : `with the wrong ${describeMismatch("restartCount", count, own.restartCount)}`;
}

function wrongReadiness(
  kubelet: KubeletView,
  { pod, phase }: PodWorker,
  spec: Container,
  real: RuntimeContainer | undefined,
  { ready, started = false, state, containerID }: ContainerStatus,
  old: ContainerStatus | undefined,
): string | null {
  const differs = (what: string, shown: boolean, due: boolean | null) =>
    due === null || due === shown ? null : `as ${shown ? what : `not ${what}`}, but it is${due ? "" : " not"}`;
  if (runsToEnd(pod.spec, spec)) return differs("ready", ready, state?.terminated?.exitCode === 0);
  if (real?.state !== "running") return differs("started", started, false) ?? differs("ready", ready, false);
  // A terminating pod gets no new probes, and only its readiness probes go on.
  const isProbed = phase === "sync" || kubelet.probes.of(real.id, "readiness") !== undefined;
  const passes = spec.readinessProbe === undefined || (isProbed ? kubelet.passes(real, "readiness") : null);
  const staysStarted = (old?.containerID === containerID && old?.started) || null;
  const hasStarted =
    phase === "sync" || spec.startupProbe === undefined ? kubelet.hasStarted(spec, real) : staysStarted;
  return differs("started", started, hasStarted) ?? differs("ready", ready, started && passes);
}
