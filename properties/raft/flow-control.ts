import type { Index, MemberId, Progress } from "../../models/raft/types.ts";
import { memoryByProcess } from "../../src/engine/checkers/step-audit.ts";
import { lastIndex } from "./log.ts";
import { inForce } from "./quorum.ts";
import type { MemberState, RaftProperty } from "./raft-property.ts";
import { auditSteps, hasRoom, type MessageOf, progressOf, type RaftStep, TOPIC, windowOf } from "./steps.ts";

/**
 * Checks that a leader respects its limits on the size and number of appends in flight. An append is in flight until
 * its entries are acknowledged or sent again. Heartbeats have no entries, and never wait.
 */
export const flowControl: RaftProperty = {
  id: "raft/flow-control",
  kind: "always",
  summary:
    "A leader keeps to `entriesPerAppendMax` and to its window, probes with one append at a time, and holds nothing back while there is room.",
  source:
    'etcd raft, Config.MaxInflightMsgs: "limits the max number of in-flight append messages during optimistic replication phase"; MaxSizePerMsg; thesis 10.2.2',
  monitor(context) {
    const flowsOf = memoryByProcess(() => new Map<MemberId, Flow>());
    return auditSteps(
      context,
      "all",
      (step) => {
        const { process, before, after, input, sent } = step;
        if (after.leader === null) return null;
        const flows = flowsOf(process, after.currentTerm);
        if (input.kind === "receive" && input.message.term === after.currentTerm)
          answered(flows.get(input.from), input.message);
        const stalled = checkProbe(step);
        if (stalled !== null) return stalled;
        for (const { to, message } of sent) {
          if (message.kind === "installSnapshot") flows.delete(to);
          if (message.kind !== "appendEntries" || message.entries.length === 0) continue;
          if (!flows.has(to)) flows.set(to, { inFlight: [], isAnswered: true });
          const problem = checkAppend(after, to, flows.get(to)!, message);
          if (problem !== null) return problem;
        }
        if (inForce(after) !== inForce(before))
          for (const id of flows.keys()) if (progressOf(after, id) === undefined) flows.delete(id);
        for (const peer of after.leader.progress)
          if (peer.nextIndex <= lastIndex(after.log) && mayTakeMore(peer, flows.get(peer.id), after))
            return `holds index ${peer.nextIndex} back from ${peer.id}, although the window has room`;
        return null;
      },
      TOPIC.leading,
    );
  },
};

/** The appends with entries that a leader has sent to one peer. */
interface Flow {
  /** The index of the last entry of each append in flight. */
  inFlight: Index[];
  /** Whether the peer has sent any response since the last append. */
  isAnswered: boolean;
}

/** Whether a peer's window has room by the messages, even if the leader's own record of the window says otherwise. */
function mayTakeMore(peer: Progress, flow: Flow | undefined, { config }: MemberState): boolean {
  return hasRoom(peer, config) || (peer.mode === "replicate" && (flow?.inFlight.length ?? 0) < windowOf(config));
}

/**
 * Checks that a leader resumes replication to a peer once that peer has acknowledged more of the log, and the next
 * entry is not compacted. The rules for the window apply only from then on.
 */
function checkProbe({ before, after, input }: RaftStep): string | null {
  if (input.kind !== "receive" || input.message.term !== before.currentTerm) return null;
  const { from, message } = input;
  if (message.kind !== "installSnapshotReply" && !(message.kind === "appendEntriesReply" && message.success))
    return null;
  const { matchIndex } = message;
  if (matchIndex <= (progressOf(before, from)?.matchIndex ?? matchIndex) || matchIndex < after.log.prevIndex)
    return null;
  const mode = progressOf(after, from)?.mode ?? "replicate";
  return mode === "replicate"
    ? null
    : `keeps ${from} in the mode ${mode}, although it has acknowledged index ${matchIndex}`;
}

function answered(flow: Flow | undefined, message: MessageOf<string>): void {
  if (flow === undefined || (message.kind !== "appendEntriesReply" && message.kind !== "installSnapshotReply")) return;
  flow.isAnswered = true;
  if (message.kind === "appendEntriesReply" && !message.success) return;
  while (flow.inFlight.length > 0 && flow.inFlight[0]! <= message.matchIndex) flow.inFlight.shift();
}

function checkAppend(
  leader: MemberState,
  to: MemberId,
  flow: Flow,
  { prevLogIndex, entries }: MessageOf<"appendEntries">,
): string | null {
  const { config } = leader;
  if (entries.length > config.entriesPerAppendMax)
    return `sends ${to} ${entries.length} entries at once, where ${config.entriesPerAppendMax} are allowed`;
  if (!flow.isAnswered && progressOf(leader, to)?.mode === "probe") return `probes ${to} again without an answer`;
  flow.isAnswered = false;
  while (flow.inFlight.length > 0 && flow.inFlight.at(-1)! > prevLogIndex) flow.inFlight.pop();
  const count = flow.inFlight.push(prevLogIndex + entries.length);
  return count > windowOf(config)
    ? `has ${count} appends in flight to ${to}, where ${windowOf(config)} are allowed`
    : null;
}
