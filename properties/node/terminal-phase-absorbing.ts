import type { Pod, Uid } from "../../models/machinery/kinds/index.ts";
import type { Revision } from "../../models/store/types.ts";
import { type ApiCall, callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProcess, ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { subMap } from "../cluster/ledger.ts";
import { isTerminal, phaseOf } from "../cluster/objects.ts";

/**
 * Checks that a pod that has succeeded or failed keeps that phase. As in Kubernetes, status patches have no
 * resourceVersion, so three exceptions are allowed: a patch that was sent before the pod terminated, a patch from a
 * controller whose cache does not show the termination yet, and a patch from a kubelet whose pod another client has
 * terminated since the kubelet started (status_manager.go, mergePodStatus; podgc, markFailedAndDeletePodWithCondition).
 */
export const terminalPhaseAbsorbing: ClusterProperty = {
  id: "node/terminal-phase-absorbing",
  kind: "always",
  components: ["kubelet"],
  summary: "A pod that has succeeded or failed keeps that phase.",
  source:
    "kubernetes pkg/kubelet/status/status_manager.go, checkContainerStateTransition and mergePodStatus; kubernetes#54499, #58711, #125410",
  monitor(context) {
    const calls = callLedgerOf(context);
    /** The revision at which each pod got its terminal phase, by pod UID. */
    const endedAt = new Map<Uid, Revision>();
    /** By kubelet: the revision at its start, and the terminal phases that it has sent since. */
    const bootedAt = new Map<number, Revision>();
    const sent = new Map<number, Map<Uid, string>>();
    /**
     * The status patches whose sender may not have known that the pod was already in another terminal phase. Such a
     * patch is allowed to change that phase.
     */
    const unaware = new WeakSet<ApiCall>();
    const isUnaware = ({ index, config, state }: ClusterProcess, key: string, patch: Pod) => {
      if (config.kind === "controllerManager") {
        const cached = cachedObject(state, "pods", key) as Pod | null;
        return cached !== null && !isTerminal(cached);
      }
      const uid = patch.metadata?.uid ?? "";
      const own = subMap(sent, index);
      if (config.kind !== "kubelet" || (own.get(uid) ?? phaseOf(patch)) !== phaseOf(patch)) return false;
      if (isTerminal(patch)) own.set(uid, phaseOf(patch));
      return (endedAt.get(uid) ?? 0) > (bootedAt.get(index) ?? Infinity);
    };
    calls.listen({
      resources: ["pods"],
      called(call, process) {
        const patch = phasePatchOf(call);
        if (patch !== null && isUnaware(process, keyOfRequest(call.request), patch)) unaware.add(call);
      },
    });
    const isUnderWay = (key: string, phase: string, end: Revision) =>
      [...calls.open()].some(
        (call) =>
          (call.sentAt < end || unaware.has(call)) &&
          phasePatchOf(call)?.status?.phase === phase &&
          keyOfRequest(call.request) === key,
      );
    calls.ledger.on<Pod>("pods", ({ key, before, after, revision }) => {
      const uid = (after ?? before)?.metadata.uid ?? "";
      const end = endedAt.get(uid);
      if (after === null || !isTerminal(after)) endedAt.delete(uid);
      else if (end === undefined || before?.status?.phase !== phaseOf(after)) endedAt.set(uid, revision);
      if (before === null || after === null || end === undefined || before.metadata.uid !== uid) return;
      const from = phaseOf(before);
      const to = phaseOf(after);
      if (from === to || isUnderWay(key, to, end)) return;
      context.violate(`the phase of pod ${key} goes from ${from} to ${to}`, { uid, revision });
    });
    return calls.with({
      onBoot({ index }) {
        bootedAt.set(index, calls.ledger.revision);
        sent.delete(index);
      },
    });
  },
};

/** The patch of a call that sets the phase of a pod, or null. */
function phasePatchOf({ request }: ApiCall): Pod | null {
  if (request.verb !== "patch" || request.resource !== "pods" || request.subresource !== "status") return null;
  const patch = request.patch as unknown as Pod;
  return patch.status?.phase === undefined ? null : patch;
}
