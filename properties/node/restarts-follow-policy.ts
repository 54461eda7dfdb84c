import { mapGet } from "../../models/kernel/index.ts";
import type { KubeletState } from "../../models/kubelet/types.ts";
import type { Pod, Uid } from "../../models/machinery/kinds/index.ts";
import type { RuntimeContainer, RuntimeDurable, RuntimeState } from "../../models/runtime/types.ts";
import type { Revision } from "../../models/store/types.ts";
import { type CallLedger, callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProcess, ClusterProperty } from "../cluster/cluster-property.ts";
import { containerNamed, mayRestartAll, restartsAfter } from "../cluster/containers.ts";
import { runningLedgerOf } from "../cluster/running.ts";
import { realText } from "./kubelet/pods.ts";

/**
 * Checks that containers restart as their restart policy says, and that restart counts never decrease. A container's
 * own restartPolicy and its rules for exit codes take precedence over the pod's policy. A restart count may decrease in
 * only two cases: after a power failure of the node, which loses unsynced writes, and when an earlier status from the
 * kubelet arrives after a later one. The API server accepts the earlier status, because status patches carry no
 * resourceVersion.
 *
 * The property also checks that containers survive a restart of their daemon, except with docker without live-restore.
 */
export const restartsFollowPolicy: ClusterProperty = {
  id: "node/restarts-follow-policy",
  kind: "always",
  components: ["kubelet"],
  summary: "Containers restart as their restartPolicy says, and restart counts never decrease.",
  source:
    "kubernetes pkg/kubelet/container/helpers.go, ShouldContainerBeRestarted; core/v1 ContainerStatus.restartCount; docker: live-restore",
  monitor(context) {
    const calls = callLedgerOf(context);
    const { ledger } = calls;
    const running = runningLedgerOf(context);
    /** Pods on nodes after a power failure, which may have lost the latest changes of their containers. */
    const mayForget = new Set<Uid>();
    /** The containers that their kubelet has killed for a reason that restarts them, whatever their exit code. */
    const replaced = new Set<string>();
    running.listen({
      started: ({ process, container }) =>
        checkPolicy(context, process, container, ledger.byUid(container.podUid)?.object as Pod, replaced),
    });
    ledger.on<Pod>("pods", ({ key, before, after, beforeRevision }) => {
      const uid = after?.metadata.uid;
      if (before === null || after === null || before.metadata.uid !== uid) return;
      if (!mayForget.has(uid!)) checkCounts(context, key, before, after, () => isLate(calls, key, beforeRevision));
      else if (before.status?.containerStatuses !== after.status?.containerStatuses) mayForget.delete(uid!);
    });
    /** The last state of each runtime that has crashed. */
    const crashed = new Map<number, RuntimeState>();
    return calls.with(
      running.with({
        concerns: { changes: [], messages: ["criCall"], notes: [] },
        onSend({ state }, _to, message) {
          if (state.kind !== "kubelet" || message.kind !== "criCall") return;
          const { request } = message;
          if (request.kind === "stopContainer" && mayReplace(state, request.podUid, request.containerId))
            replaced.add(request.containerId);
        },
        onCrash({ index, state, durable }) {
          if (state.kind !== "runtime") return;
          // A container whose start is not on disk yet was not started. Likewise, a new boot of the host is still to be handled.
          const { containers, hostBoots } = durable as RuntimeDurable;
          crashed.set(index, { ...state, containers, hostBoots });
        },
        onBoot({ id, index, state }) {
          const before = crashed.get(index);
          crashed.delete(index);
          if (before === undefined || state.kind !== "runtime") return;
          checkSurvivors(context, id, before, state);
          if (before.hostBoots === state.hostBoots) return;
          for (const { object } of ledger.podsOn(state.config.node).values()) mayForget.add(object.metadata.uid ?? "");
        },
      }),
    );
  },
};

/**
 * Whether the kubelet may restart a container regardless of its exit code: because its image has changed (under any
 * restart policy), or because a probe may have failed (under any policy but `Never`).
 */
function mayReplace({ workers, runtime }: KubeletState, uid: Uid, containerId: string): boolean {
  const pod = mapGet(workers, uid)?.pod;
  const real = mapGet(runtime.pods, uid)?.containers.find(({ id }) => id === containerId);
  const spec = pod && real && containerNamed(pod.spec, real.container);
  if (!spec) return false;
  const isProbed = (spec.livenessProbe ?? spec.startupProbe) !== undefined;
  return spec.image !== real.image || (isProbed && (spec.restartPolicy ?? pod.spec.restartPolicy) !== "Never");
}

function checkPolicy(
  context: ClusterContext,
  process: ClusterProcess,
  now: RuntimeContainer,
  pod: Pod | undefined,
  replaced: ReadonlySet<string>,
): void {
  if (pod === undefined || process.state.kind !== "runtime") return;
  const container = pod.spec.containers.find(({ name }) => name === now.container);
  const policy = container?.restartPolicy ?? pod.spec.restartPolicy ?? "Always";
  if (policy === "Always" || container === undefined || mayRestartAll(pod.spec)) return;
  let before = lastBefore(process.state, now);
  // An attempt that never started has no exit code of its own, so the attempt before it decides.
  while (before?.startedAt === 0 && before.image === now.image) before = lastBefore(process.state, before);
  if (before === undefined || before.state !== "exited" || replaced.has(before.id)) return;
  // A container with a new image restarts whatever its policy.
  if (before.image !== now.image || restartsAfter(pod.spec, container, before.exitCode)) return;
  context.violate(
    `${realText(now)} restarts at ${process.id} after exit code ${before.exitCode}, but ${container.restartPolicy === undefined ? "the pod's" : "its"} restartPolicy is ${policy}`,
    { uid: now.podUid, attempt: now.attempt },
  );
}

/** The previous container of the same name, if the runtime still has it. */
export function lastBefore({ containers }: RuntimeState, now: RuntimeContainer): RuntimeContainer | undefined {
  let last: RuntimeContainer | undefined;
  for (const one of containers) {
    if (one.podUid !== now.podUid || one.container !== now.container || one.attempt >= now.attempt) continue;
    if (last === undefined || one.attempt > last.attempt) last = one;
  }
  return last;
}

/** Whether a status patch for the pod that was sent before this revision is still in flight. */
function isLate(calls: CallLedger, key: string, revision: Revision): boolean {
  return [...calls.open()].some(
    ({ request, sentAt }) =>
      sentAt < revision &&
      request.verb === "patch" &&
      request.subresource === "status" &&
      keyOfRequest(request) === key,
  );
}

function checkCounts(context: ClusterContext, key: string, before: Pod, after: Pod, isLate: () => boolean): void {
  const counts = new Map<string, number>();
  for (const { name, restartCount } of before.status?.containerStatuses ?? []) counts.set(name, restartCount);
  for (const { name, restartCount } of after.status?.containerStatuses ?? []) {
    const had = counts.get(name) ?? 0;
    if (restartCount >= had || isLate()) continue;
    const uid: Uid | undefined = after.metadata.uid;
    context.violate(`the restart count of container ${name} of pod ${key} goes from ${had} to ${restartCount}`, {
      uid,
    });
  }
}

/**
 * Checks that running containers survive a restart of the daemon without a reboot of the host. A container that exits
 * by itself may have done so in the meantime.
 */
function checkSurvivors(context: ClusterContext, id: string, before: RuntimeState, now: RuntimeState): void {
  const { runtime, liveRestore } = now.config;
  if (before.hostBoots !== now.hostBoots || (runtime === "docker" && !liveRestore)) return;
  const running = new Set(now.containers.filter(({ state }) => state === "running").map(({ id }) => id));
  const killed = before.containers.find(
    (container) => container.state === "running" && container.endsNow === 0 && !running.has(container.id),
  );
  if (killed !== undefined)
    context.violate(
      `${realText(killed)} does not survive the restart of ${id}, which is ${runtime}${liveRestore ? " with live-restore" : ""}`,
      { uid: killed.podUid },
    );
}
