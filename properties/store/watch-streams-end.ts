import type { Micros } from "../../models/kernel/index.ts";
import { memoryByProcess } from "../../src/engine/checkers/step-audit.ts";
import { isKeyInRange } from "../../src/engine/checkers/watch.ts";
import { auditMembers, isTimer, type MemberStep, TOPIC, unacknowledged, watcherOf, watchResponses } from "./steps.ts";
import type { StoreProperty } from "./store-property.ts";

/**
 * Checks that a member confirms the start and the cancellation of a watch stream, and drops the streams of silent
 * clients. A message on a stream that the member does not know must also be answered with a cancellation.
 */
export const watchStreamsEnd: StoreProperty = {
  id: "store/watch-streams-end",
  kind: "always",
  summary:
    "A member confirms the start and the cancellation of a stream, and drops one without a word exactly if its client is silent for `watchStreamTimeout`.",
  source:
    'etcd, rpc.proto, WatchResponse: "created is set to true if the response is for a create watch request [...] canceled is set to true if the response is for a cancel watch request"; gRPC keepalive',
  monitor(context) {
    const silencesOf = memoryByProcess(() => new Map<string, Micros>());
    return auditMembers(
      context,
      "all",
      (step) => {
        const { process, before, after, input } = step;
        if (
          before.server.watchers === after.server.watchers &&
          input.kind === "receive" &&
          !("watchId" in input.message)
        )
          return null;
        return checkRequest(step) ?? checkSilence(step, silencesOf(process, after.server.bootedAt));
      },
      TOPIC.watchers | TOPIC.storeMessage,
    );
  },
};

function checkRequest(step: MemberStep): string | null {
  const { before, after, input } = step;
  if (input.kind !== "receive" || !("watchId" in input.message)) return null;
  const { kind, watchId } = input.message;
  const [response] = watchResponses(step, watchId);
  const isOpen = watcherOf(after, watchId) !== undefined;
  const create = input.message.kind === "watchCreate" ? input.message.create : null;
  if (create !== null && !response?.created) return `does not open stream ${watchId}`;
  const isInvalid = create !== null && (create.startRevision < 0 || !isKeyInRange(create, create.key));
  const ends = isInvalid || kind === "watchCancel" || (create === null && watcherOf(before, watchId) === undefined);
  if (ends === !isOpen && ends === (response?.canceled ?? false)) return null;
  return `${ends ? "does not cancel" : "cancels"} stream ${watchId} after ${kind}`;
}

/**
 * Checks that a member drops a watch stream exactly when its client has been silent for `watchStreamTimeout`.
 *
 * @param silences for each stream, the local time since which the member has waited for an acknowledgement
 */
function checkSilence(step: MemberStep, silences: Map<string, Micros>): string | null {
  const { before, after, input } = step;
  for (const was of before.server.watchers) {
    const { watchId } = was;
    const silentUs = unacknowledged(was) > 0 ? input.now - (silences.get(watchId) ?? input.now) : 0;
    const mustEnd = silentUs >= after.config.watchStreamTimeoutUs && isTimer(step, "watchProgress");
    const isGone = watcherOf(after, watchId) === undefined;
    if (isGone) silences.delete(watchId);
    if (mustEnd !== isGone && !watchResponses(step, watchId).some(({ canceled }) => canceled))
      return `${isGone ? "drops" : "keeps"} stream ${watchId} after ${silentUs / 1000} ms of silence`;
  }
  for (const { watchId, acked } of after.server.watchers) {
    const was = watcherOf(before, watchId);
    const asks =
      input.kind === "receive" && input.message.kind === "watchProgress" && input.message.watchId === watchId;
    if (was === undefined || unacknowledged(was) === 0 || acked > was.acked || asks) silences.set(watchId, input.now);
  }
  return null;
}
