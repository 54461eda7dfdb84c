import type { RuntimeState } from "../../models/runtime/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";

/**
 * Checks that a restarted runtime still has its containers, sandboxes and images. A runtime takes a step only when the
 * writes of the earlier steps are synced, so only those of the last step may be lost.
 */
export const runtimesKeepTheirRecords: ClusterProperty = {
  id: "node/runtimes-keep-their-records",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A restarted runtime has the containers, sandboxes and images that it had, and a sandbox is ready only if it can have survived.",
  source: "containerd internal/cri/server/restart.go, recover; moby daemon/daemon.go, restore",
  monitor(context) {
    /**
     * Two states of each container runtime, by process index, against which its state after a restart is checked: the
     * one before the last change of its containers, which must be on disk (`settled`), and the one at its crash
     * (`crashed`).
     */
    const settled = new Map<number, RuntimeState>();
    const crashed = new Map<number, RuntimeState>();
    return {
      concerns: { changes: ["containers"], messages: [], notes: [] },
      onStep({ index }, before) {
        if (before.kind === "runtime") settled.set(index, before);
      },
      onCrash({ index, state }) {
        if (state.kind === "runtime") crashed.set(index, state);
      },
      onBoot({ id, index, state }) {
        const first = settled.get(index);
        const last = crashed.get(index);
        settled.delete(index);
        if (first === undefined || last === undefined || state.kind !== "runtime") return;
        const wrong = wrongContainer(first, last, state) ?? wrongSandbox(first, last, state);
        const image = first.images.find((one) => !state.images.includes(one));
        if (wrong !== null || image !== undefined)
          context.violate(`${id} restarts ${wrong ?? `without image ${image}`}`);
      },
    };
  },
};

function wrongContainer(first: RuntimeState, last: RuntimeState, now: RuntimeState): string | null {
  const isIn = ({ containers }: RuntimeState, id: string) => containers.some((one) => one.id === id);
  const removed = now.containers.find(({ id }) => !isIn(first, id) && !isIn(last, id));
  if (removed !== undefined) return `with container ${removed.name}, which it had removed`;
  const lost = first.containers.find((old) => {
    if (!last.containers.includes(old)) return false;
    const found = now.containers.find(({ id }) => id === old.id);
    if (old.state === "running") return found === undefined || found.state === "created";
    return found?.state !== old.state || found.exitCode !== old.exitCode;
  });
  return lost === undefined ? null : `without its last record of container ${lost.name}`;
}

function wrongSandbox(first: RuntimeState, last: RuntimeState, now: RuntimeState): string | null {
  const { runtime, liveRestore } = now.config;
  const survives = now.hostBoots === last.hostBoots && (runtime !== "docker" || liveRestore);
  for (const old of first.sandboxes.filter((one) => last.sandboxes.includes(one))) {
    const found = now.sandboxes.find(({ id }) => id === old.id);
    const [state, ip] = survives ? [old.state, old.ip] : ["notReady", ""];
    if (found?.state !== state || found.ip !== ip)
      return `without the sandbox of pod ${old.podNamespace}/${old.podName} in the state ${state}`;
  }
  return null;
}
