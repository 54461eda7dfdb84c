import type { ProcessId } from "../../models/kernel/index.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import type { Binding, PersistentVolumeClaim, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { isSuccess } from "../../models/machinery/status.ts";
import type { SchedulerState } from "../../models/scheduler/types.ts";
import { keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { clusterLedgerOf, subMap } from "../cluster/ledger.ts";
import { keyOf, uidOf } from "../cluster/objects.ts";
import { decisionsOf } from "./decisions.ts";
import { priorityOf } from "./feasible.ts";
import { type StatusPatch, statusPatchIn } from "./status-patches.ts";
import { isMarkedAsVictim } from "./victims.ts";
import { isBound, volumesToBind } from "./volumes.ts";

/** The requests that one scheduler's decisions allow it to send for a pod. */
interface Permits {
  /**
   * The node that the scheduler last chose for the pod, and to which it may therefore bind the pod. It is cleared when
   * the binding is sent.
   */
  node: string;
  /** The claims that must be bound before the pod's binding is sent. */
  claims: readonly string[];
  /** The node that the pod's last decision has chosen or nominated, which its status may therefore nominate. */
  nominated: string;
  /** Whether the pod's last decision gave it a node. A binding that fails clears the nomination. */
  wasAssumed: boolean;
  isVictim: boolean;
  /** The number of decisions that have chosen the pod as a victim, less the patches that have marked it as one. */
  marksLeft: number;
  /**
   * Whether a pod with a higher priority was nominated to the same node, which allows the scheduler to clear this pod's
   * nomination.
   */
  isOutranked: boolean;
}

export const requestsFollowDecisions: ClusterProperty = {
  id: "scheduler/requests-follow-decisions",
  kind: "always",
  components: ["scheduler", "first-decisions"],
  summary: "A scheduler binds a pod to the chosen node once its claims are bound, and deletes only marked victims.",
  source:
    "kubernetes pkg/scheduler/schedule_one.go, bindingCycle; plugins/volumebinding/binder.go, BindPodVolumes; pkg/scheduler/framework/preemption/executor.go, PreemptPod",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const decisions = decisionsOf(context);
    const permits = new Map<ProcessId, Map<Uid, Permits>>();
    const permitsOf = (scheduler: ProcessId, uid: Uid): Permits =>
      subMap(permits, scheduler).getOrInsertComputed(uid, () => ({
        node: "",
        nominated: "",
        claims: [],
        wasAssumed: false,
        isVictim: false,
        marksLeft: 0,
        isOutranked: false,
      }));
    /**
     * The pods that have had the condition that marks a preemption victim. Another client may have reset the condition
     * since.
     */
    const marked = new Set<Uid>();
    ledger.on<Pod>("pods", ({ after }) => {
      if (after !== null && isMarkedAsVictim(after)) marked.add(uidOf(after));
    });
    // A patch of a pod that only awaits its removal removes it, and succeeds (store.go, ShouldDeleteDuringUpdate).
    const isMarked = (uid: Uid) => marked.has(uid) || ledger.byUid(uid) === undefined;
    /** The real scheduler patches and deletes pods by name. These are the UIDs that its decisions last had for each name. */
    const uids = new Map<string, Uid>();
    decisions.listen(({ process: { id }, pod, node, preemptor, decision, known }) => {
      const nominated = known.nominated.get(decision.nominated) ?? [];
      for (const one of [pod, ...nominated, ...decision.victims.map((victim) => victim.pod)])
        uids.set(`${id} ${keyOf(one)}`, uidOf(one));
      const claims = node === undefined ? [] : volumesToBind(known.storage, pod, node).map(([claim]) => keyOf(claim));
      Object.assign(permitsOf(id, uidOf(pod)), {
        node: decision.node,
        nominated: decision.node || decision.nominated,
        claims,
        wasAssumed: node !== undefined,
      });
      for (const victim of decision.victims) {
        const own = permitsOf(id, uidOf(victim.pod));
        own.isVictim = true;
        own.marksLeft++;
      }
      for (const other of nominated)
        if (priorityOf(other) < priorityOf(preemptor)) permitsOf(id, uidOf(other)).isOutranked = true;
    });
    /** The victim of each patch that marks one, by scheduler and call, until the scheduler has its answer. */
    const marks = new Map<string, Permits>();
    return ledger.with(
      decisions.with({
        concerns: { changes: [], received: ["apiAnswer"], messages: ["apiCall"], notes: [] },
        onStep({ id }, _before, _after, input) {
          if (marks.size === 0 || input.kind !== "receive" || input.message.kind !== "apiAnswer") return;
          const call = `${id} ${input.message.id}`;
          const victim = marks.get(call);
          marks.delete(call);
          if (victim !== undefined && isSuccess(input.message.response)) victim.marksLeft--;
        },
        onSend({ id, state }, _to, message) {
          if (state.kind !== "scheduler" || message.kind !== "apiCall" || message.request.resource !== "pods") return;
          const named = uids.get(`${id} ${keyOfRequest(message.request)}`) ?? "";
          const wrong = whatIsWrong(message.request, named, state, (uid) => permitsOf(id, uid), isMarked);
          if (wrong !== null) context.violate(`${id} ${wrong}`, { scheduler: id });
          const patch = statusPatchIn(message.request);
          if (patch !== null && marksVictim(patch)) marks.set(`${id} ${message.id}`, permitsOf(id, patch.uid || named));
        },
      }),
    );
  },
};

function marksVictim({ conditions }: StatusPatch): boolean {
  return conditions.some(({ type }) => type === "DisruptionTarget");
}

/** @param named the UID to use if the request names none */
function whatIsWrong(
  request: ApiRequest,
  named: Uid,
  state: SchedulerState,
  permitsOf: (uid: Uid) => Permits,
  isMarked: (uid: Uid) => boolean,
): string | null {
  const key = keyOfRequest(request);
  if (request.verb === "create") return wrongBinding(request.object as Binding, key, state, permitsOf);
  if (request.verb === "delete") {
    const uid = request.options.preconditions?.uid ?? named;
    if (!permitsOf(uid).isVictim) return `deletes ${key}, which it has not chosen as a victim`;
    return isMarked(uid) ? null : `deletes ${key} without giving it the condition DisruptionTarget`;
  }
  const patch = statusPatchIn(request);
  if (patch === null) return null;
  const uid = patch.uid || named;
  const { nominated, wasAssumed, isVictim, marksLeft, isOutranked } = permitsOf(uid);
  if (patch.nominated && patch.nominated !== nominated)
    return `nominates ${key} to ${patch.nominated} without such a decision`;
  if (marksVictim(patch) && marksLeft <= 0)
    return `marks ${key}${isVictim ? " again instead of deleting it" : ", which it has not chosen as a victim"}`;
  // After an attempt of the pod itself, `scheduler/statuses-say-why` judges the patch.
  const isOwn = wasAssumed || state.lastDecision?.pod.id === uid;
  if (patch.nominated === null || isOwn || isOutranked) return null;
  return `changes the nomination of ${key}, although no more important pod has taken its node`;
}

function wrongBinding(binding: Binding, key: string, state: SchedulerState, permitsOf: (uid: Uid) => Permits) {
  const permits = permitsOf(uidOf(binding));
  const { node, claims } = permits;
  permits.node = "";
  if (node !== binding.target.name) return `binds ${key} to ${binding.target.name} without such a decision`;
  const unbound = claims.find((claimKey) => {
    const claim = cachedObject(state, "persistentvolumeclaims", claimKey);
    return claim !== null && !isBound(claim as PersistentVolumeClaim);
  });
  return unbound === undefined ? null : `binds ${key}, although its claim ${unbound} is not bound`;
}
