import { type Micros, mapGet } from "../../models/kernel/index.ts";
import type { Container, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf, subMap } from "../cluster/ledger.ts";
import { isDeleting, isReady } from "../cluster/objects.ts";
import { runningLedgerOf } from "../cluster/running.ts";
import { newest } from "./kubelet/pods.ts";

/**
 * The fraction of a hook's sleep that must have passed in simulated time. The margin allows for a node's clock that
 * runs fast.
 */
const FAST = 0.9;

/**
 * Checks that a kubelet waits for postStart and preStop hooks. Only sleep hooks are checked, because their duration is
 * known. A container that is killed for a failed probe may already be in its preStop hook when its pod is deleted. A
 * restarted kubelet does not know of a running postStart hook, and a kubelet that gets no response to the start of a
 * container runs no such hook.
 */
export const hooksAreAwaited: ClusterProperty = {
  id: "node/hooks-are-awaited",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A container gets SIGTERM after its preStop hook, and its pod is not ready before its postStart hook has ended.",
  source:
    "kubernetes concepts, Container Lifecycle Hooks; pkg/kubelet/kuberuntime/kuberuntime_container.go, killContainer",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const running = runningLedgerOf(context);
    const deletedAt = new Map<Uid, Micros>();
    /** When each container started, by its ID in the runtime. */
    const startedAt = new Map<string, Micros>();
    /** For each node, the containers whose start its kubelet has seen succeed since the kubelet itself started. */
    const answered = new Map<string, Map<string, true>>();
    running.listen({ started: ({ container }) => startedAt.set(container.id, context.now()) });
    ledger.on<Pod>("pods", ({ key, before, after, atUs }) => {
      const uid = (after ?? before)?.metadata.uid ?? "";
      if (after === null) deletedAt.delete(uid);
      else if (isDeleting(after) && !deletedAt.has(uid)) deletedAt.set(uid, atUs);
      // A deletion cuts the start of a pod short, and its containers are called ready then.
      if (after === null || isDeleting(after) || !isReady(after) || (before !== null && isReady(before))) return;
      for (const { name, lifecycle } of after.spec.containers) {
        const sleepUs = secondsOf(lifecycle?.postStart) * FAST * 1_000_000;
        const id = after.status?.containerStatuses?.find((status) => status.name === name)?.containerID ?? "";
        const containerId = id.slice(id.indexOf("://") + 3);
        const started = startedAt.get(containerId);
        if (started === undefined || answered.get(after.spec.nodeName ?? "")?.has(containerId) !== true) continue;
        if (atUs - started < sleepUs)
          context.violate(`pod ${key} is ready while the postStart hook of container ${name} still sleeps`);
      }
    });
    return ledger.with(
      running.with({
        concerns: { changes: [], received: ["criAnswer"], messages: ["criCall"], notes: [] },
        onBoot({ host, config }) {
          if (config.kind === "kubelet") answered.delete(host);
        },
        onStep({ host }, before, _after, input) {
          if (before.kind !== "kubelet" || input.kind !== "receive" || input.message.kind !== "criAnswer") return;
          const { id, result, pod } = input.message;
          const call = mapGet(before.calls, id);
          if (call?.what !== "startContainer" || result.kind !== "done" || pod === null) return;
          const container = newest(pod, call.about);
          if (container !== undefined) subMap(answered, host).set(container.id, true);
        },
        onSend(kubelet, _to, message) {
          if (message.kind !== "criCall" || message.request.kind !== "stopContainer") return;
          if (kubelet.state.kind !== "kubelet") return;
          const { podUid, containerId } = message.request;
          const worker = mapGet(kubelet.state.workers, podUid);
          const since = deletedAt.get(podUid);
          if (worker?.cause !== "deleted" || since === undefined) return;
          const runtime = context.processes.find(
            ({ host, config }) => config.kind === "runtime" && host === kubelet.host,
          );
          const { container: name } =
            (runtime === undefined ? [] : running.on(runtime)).find(({ container }) => container.id === containerId)
              ?.container ?? {};
          const container = worker.pod.spec.containers.find((one) => one.name === name);
          const { deletionGracePeriodSeconds = 0 } = worker.pod.metadata;
          const sleepUs =
            Math.min(secondsOf(container?.lifecycle?.preStop), deletionGracePeriodSeconds) * FAST * 1_000_000;
          if (container?.livenessProbe === undefined && context.now() - since < sleepUs)
            context.violate(
              `container ${name} of pod ${worker.namespace}/${worker.name} gets SIGTERM while its preStop hook still sleeps`,
            );
        },
      }),
    );
  },
};

function secondsOf(hook: NonNullable<Container["lifecycle"]>["preStop"]): number {
  return hook?.sleep?.seconds ?? 0;
}
