import { mapGet, mapHas } from "../../models/kernel/index.ts";
import type { KubeletState } from "../../models/kubelet/types.ts";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import { findMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containersOf, mayRestartAll, restartsAfter } from "../cluster/containers.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isActive, isReady, isTrue, phaseOf, uidOf } from "../cluster/objects.ts";
import { type RunningLedger, runningLedgerOf } from "../cluster/running.ts";
import { statusNamed } from "./kubelet/pods.ts";

/**
 * Checks that the API eventually shows the status that a pod's kubelet has computed. A pod whose worker is in the
 * middle of a sync is exempt until that sync ends.
 */
export const statusesReachTheApi: ClusterProperty = {
  id: "node/statuses-reach-the-api",
  kind: "eventually",
  components: ["kubelet"],
  summary: "The API shows the status that a pod's kubelet has computed, with the containers that really run.",
  source: "kubernetes pkg/kubelet/status/status_manager.go, syncBatch, needsUpdate, needsReconcile; pkg/kubelet/pleg",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const running = runningLedgerOf(context);
    const isUp = (id: string) => context.processes.some((one) => one.id === id && one.status === "up" && !one.apart);
    return ledger.with(
      running.with({
        pending() {
          for (const { id, state } of context.processes) {
            if (state?.kind !== "kubelet" || !isUp(id) || !isUp(state.config.runtime)) continue;
            for (const { key, object: pod } of ledger.podsOn(state.config.node).values()) {
              const difference = isActive(pod) ? differenceOf(state, running, pod) : null;
              if (difference !== null) return `the status of pod ${key} ${difference}`;
            }
          }
          return null;
        },
      }),
    );
  },
};

function differenceOf({ workers, reports, calls }: KubeletState, running: RunningLedger, pod: Pod): string | null {
  const uid = uidOf(pod);
  const worker = mapGet(workers, uid);
  if (worker === undefined) return "has no kubelet that knows the pod";
  // `node/stops-are-not-late` checks that a call ends in time.
  if (worker.calls.some((id) => mapHas(calls, id)) || worker.waitsFor.some((victim) => running.of(victim).length > 0))
    return null;
  const real = running.of(uid).map(({ container }) => container.container);
  // A new sandbox repeats the init containers, and the API refuses that status (ValidateInitContainerStateTransition).
  for (const init of pod.spec.initContainers ?? []) {
    const runsAgain = statusNamed(pod.status, init.name)?.state?.terminated?.exitCode === 0 && real.includes(init.name);
    if (runsAgain && !restartsAfter(pod.spec, init, 0) && !mayRestartAll(pod.spec)) return null;
  }
  const own = mapGet(reports, uid)?.status;
  const mismatch =
    findMismatch("phase", own?.phase, phaseOf(pod)) ??
    findMismatch("Ready", isTrue(own?.conditions, "Ready"), isReady(pod)) ??
    findMismatch("containerStatuses", own?.containerStatuses, pod.status?.containerStatuses) ??
    findMismatch("initContainerStatuses", own?.initContainerStatuses, pod.status?.initContainerStatuses) ??
    (own?.podIPs && findMismatch("podIPs", own.podIPs, pod.status?.podIPs));
  if (mismatch) return `differs from what its kubelet has computed, in ${mismatch}`;
  const isShown = (name: string) => statusNamed(pod.status, name)?.state?.running !== undefined;
  const wrong = containersOf(pod.spec).find(({ name }) => isShown(name) !== real.includes(name));
  return wrong === undefined ? null : `is wrong about whether container ${wrong.name} runs`;
}
