import { lastIndex, termAt } from "./log.ts";
import type { RaftProperty } from "./raft-property.ts";

export const snapshotsAreInstalled: RaftProperty = {
  id: "raft/snapshots-are-installed",
  kind: "always",
  summary:
    "A follower applies everything up to its leader's snapshot, and keeps its log if that already has the snapshot's last entry.",
  source:
    'Raft fig. 13, InstallSnapshot: "If existing log entry has same index and term as snapshot\'s last included entry, retain log entries following it and reply. Discard the entire log. Reset state machine using snapshot contents"',
  monitor: (context) => ({
    concerns: { changes: [], received: ["installSnapshot"] },
    onStep({ id }, before, after, input) {
      if (input.kind !== "receive" || input.message.kind !== "installSnapshot") return;
      if (input.message.term < before.currentTerm) return;
      const { index, term } = input.message.snapshot;
      const keepsLog = index <= before.commitIndex || termAt(before.log, index) === term;
      const last = keepsLog ? lastIndex(before.log) : index;
      const applied = Math.max(before.commitIndex, index);
      const isReplaced = after.snapshot === input.message.snapshot && after.snapshot !== before.snapshot;
      if (lastIndex(after.log) === last && after.lastApplied === applied && isReplaced !== keepsLog) return;
      context.violate(
        `${id} ${isReplaced ? "replaces" : "keeps"} its log up to ${lastIndex(before.log)} at a snapshot of index ${index}, which the log ${keepsLog ? "has" : "lacks"}, and has applied index ${after.lastApplied}`,
        { member: id, index, term, lastIndex: lastIndex(after.log), lastApplied: after.lastApplied },
      );
    },
  }),
};
