import type { RuntimeContainer, RuntimeDurable, RuntimeState } from "../../models/runtime/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { realText } from "./kubelet/pods.ts";

/**
 * Checks that a runtime reports the exit of every container. `node/restarts-follow-policy` checks that a restart of the
 * runtime kills no other containers.
 */
export const runtimesReportEveryEnd: ClusterProperty = {
  id: "node/runtimes-report-every-end",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A runtime reports the end of each container at once, and after a restart those that have exited or were lost meanwhile.",
  source:
    "KEP-3386, Evented PLEG: GetContainerEvents; containerd internal/cri/server/restart.go; moby daemon.go, restore",
  monitor(context) {
    /** The disk contents of each runtime at the time of its crash. */
    const crashed = new Map<number, RuntimeDurable>();
    const violate = (id: string, real: RuntimeContainer) =>
      context.violate(`${id} does not report how ${realText(real)} has ended`);
    return {
      concerns: { changes: ["containers"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        if (after.kind !== "runtime" || (before as RuntimeState).version !== after.version) return;
        const running = (before as RuntimeState).containers.filter(({ state }) => state === "running");
        const ended = running.find((old) => sameIn(after, old)?.state !== "running");
        if (ended !== undefined) violate(id, ended);
      },
      onCrash({ index, state, durable }) {
        if (state.kind === "runtime") crashed.set(index, durable as RuntimeDurable);
      },
      onBoot({ id, index, state }) {
        const before = crashed.get(index);
        if (before === undefined || state.kind !== "runtime") return;
        const isRebooted = before.hostBoots !== state.hostBoots;
        const missed = before.containers.find((old) => old.state === "running" && isMissed(old, state, isRebooted));
        if (missed !== undefined) violate(id, missed);
      },
    };
  },
};

function sameIn({ containers }: RuntimeState, { id }: RuntimeContainer): RuntimeContainer | undefined {
  return containers.find((one) => one.id === id);
}

/**
 * Whether a restarted runtime fails to show the exit of a container that exited or was lost while it was down.
 * `state.incarnation` serves as the time of the restart.
 */
function isMissed(old: RuntimeContainer, state: RuntimeState, isRebooted: boolean): boolean {
  const now = sameIn(state, old);
  if (now === undefined) return false;
  if (!isRebooted && old.endsNow > 0 && old.endsNow <= state.incarnation)
    return now.state !== "exited" || now.exitCode !== old.endsWith;
  const { runtime, liveRestore } = state.config;
  const isLost = isRebooted || (runtime === "docker" && !liveRestore);
  return isLost && (now.state !== "exited" || now.exitCode === 0);
}
