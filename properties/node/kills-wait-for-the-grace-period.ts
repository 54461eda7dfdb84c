import type { Micros, RequestId } from "../../models/kernel/index.ts";
import type { RuntimeState } from "../../models/runtime/types.ts";
import type { ClusterInput, ClusterProperty } from "../cluster/cluster-property.ts";
import { subMap } from "../cluster/ledger.ts";
import { realText } from "./kubelet/pods.ts";

/** A request to stop a container that the runtime has accepted, and that its caller has not cancelled. */
interface Stop {
  readonly containerId: string;
  readonly killNow: Micros;
}

export const killsWaitForTheGracePeriod: ClusterProperty = {
  id: "node/kills-wait-for-the-grace-period",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A runtime kills a container when the grace period of its stop is over or its sandbox ends, and at no other time.",
  source:
    'kubernetes cri-api api.proto, StopContainer: "The runtime must forcibly kill the container after the grace period is reached"; StopPodSandbox',
  monitor(context) {
    const byRuntime = new Map<number, Map<RequestId, Stop>>();
    return {
      concerns: { changes: ["containers"], received: ["criCall", "criCancel", "criConnect"], messages: [], notes: [] },
      onCrash: ({ index }) => byRuntime.delete(index),
      onStep({ id, index }, before, after, input) {
        if (after.kind !== "runtime") return;
        const stops = subMap(byRuntime, index);
        const runs = (containerId: string) =>
          after.containers.some((one) => one.id === containerId && one.state === "running");
        const { containers } = before as RuntimeState;
        for (const old of containers === after.containers ? [] : containers) {
          const hasExited = old.endsNow > 0 && old.endsNow <= input.now;
          if (old.state !== "running" || hasExited || runs(old.id) || mayEnd(input, old.id, old.sandboxId)) continue;
          if (![...stops.values()].some(({ containerId, killNow }) => containerId === old.id && killNow <= input.now))
            context.violate(`${id} kills ${realText(old)} too early`);
        }
        for (const [call, { containerId, killNow }] of stops)
          if (!runs(containerId)) stops.delete(call);
          else if (killNow <= input.now)
            context.violate(`${id} does not kill container ${containerId} after its grace period`);
        follow(stops, input);
      },
    };
  },
};

/**
 * Whether an input to the container runtime may end a container at once. That is so for a call that stops or removes
 * its sandbox, and for a call that stops the container, because its program may exit at once on SIGTERM.
 */
function mayEnd(input: ClusterInput, containerId: string, sandboxId: string): boolean {
  if (input.kind !== "receive" || input.message.kind !== "criCall") return false;
  const { request } = input.message;
  if (request.kind === "stopContainer") return request.containerId === containerId;
  return (request.kind === "stopPodSandbox" || request.kind === "removePodSandbox") && request.sandboxId === sandboxId;
}

function follow(stops: Map<RequestId, Stop>, input: ClusterInput): void {
  if (input.kind !== "receive") return;
  const { message, now } = input;
  if (message.kind === "criConnect") stops.clear();
  if (message.kind === "criCancel") stops.delete(message.id);
  if (message.kind === "criCall" && message.request.kind === "stopContainer")
    stops.set(message.id, { containerId: message.request.containerId, killNow: now + message.request.graceUs });
}
