import type { Micros, RequestId } from "../../models/kernel/index.ts";
import type { CriRequest, RuntimeState } from "../../models/runtime/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { behaviourOfImage } from "../cluster/programs.ts";

type Outcome = "succeeds" | "fails" | "hangs";

/**
 * Checks that the runtime answers probes as the scenario says. The kubelet's properties trust these answers, and would
 * check almost nothing if all probes simply succeeded.
 */
export const probeAnswersAreTrue: ClusterProperty = {
  id: "node/probe-answers-are-true",
  kind: "always",
  components: ["kubelet"],
  summary: "A probe succeeds exactly if its container runs, and the scenario says that its program answers by then.",
  source: "kubernetes concepts, Pod Lifecycle: Probe outcome",
  monitor({ violate }) {
    /** The last probe of each runtime. It is answered in the same step, or never. */
    const probes = new Map<number, { readonly id: RequestId; readonly what: string; readonly due: Outcome }>();
    return {
      concerns: { changes: [], received: ["criCall"], messages: ["criAnswer"], notes: [] },
      onStep({ index }, _before, after, input) {
        if (after.kind !== "runtime" || input.kind !== "receive" || input.message.kind !== "criCall") return;
        const { id, request } = input.message;
        if (request.kind !== "probe") return;
        const what = `${request.probe} probe of container ${request.containerId}`;
        probes.set(index, { id, what, due: outcomeOf(after, request, input.now) });
      },
      onSend({ id, index }, _to, message) {
        const probe = probes.get(index);
        if (message.kind !== "criAnswer" || message.id !== probe?.id || message.result.kind !== "probed") return;
        const told = message.result.success ? "succeeds" : "fails";
        if (told !== probe.due) violate(`${id} says that a ${probe.what} ${told}, but it ${probe.due}`);
      },
    };
  },
};

function outcomeOf(
  { containers, config }: RuntimeState,
  request: CriRequest & { kind: "probe" },
  now: Micros,
): Outcome {
  const container = containers.find(({ id }) => id === request.containerId);
  if (container?.state !== "running") return "fails";
  const ageUs = now - container.startedNow;
  const {
    hangsAfterUs = 0,
    startsAfterUs = 0,
    readyAfterUs = 0,
  } = behaviourOfImage(config.behaviours, container.image) ?? {};
  if (hangsAfterUs > 0 && ageUs >= hangsAfterUs) return "hangs";
  const fromUs = request.probe === "readiness" ? Math.max(startsAfterUs, readyAfterUs) : startsAfterUs;
  const isInterrupted = container.probesFail?.some((span) => span.fromUs <= ageUs && ageUs < span.toUs);
  return ageUs < fromUs || isInterrupted ? "fails" : "succeeds";
}
