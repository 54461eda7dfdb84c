import { findMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { RaftProperty } from "./raft-property.ts";

export const snapshotsAreDue: RaftProperty = {
  id: "raft/snapshots-are-due",
  kind: "always",
  summary:
    "A member takes a snapshot exactly when it has applied `snapshotEntries` since the last, and keeps `snapshotCatchUpEntries` behind it.",
  source:
    'Raft 7: "Each server takes snapshots independently, covering just the committed entries in its log"; etcd, SnapshotCount and SnapshotCatchUpEntries',
  monitor: (context) => ({
    concerns: { changes: ["lastApplied"] },
    onStep({ id }, before, after, input) {
      if (after.lastApplied === before.lastApplied) return;
      if (
        input.kind === "receive" &&
        input.message.kind === "installSnapshot" &&
        input.message.snapshot === after.snapshot
      )
        return;
      const { snapshotEntries, snapshotCatchUpEntries } = after.config;
      const last = before.snapshot?.index ?? 0;
      const isDue = snapshotEntries > 0 && after.lastApplied - last >= snapshotEntries;
      const expected = isDue ? after.lastApplied : last;
      const compacted = Math.max(before.log.prevIndex, isDue ? expected - snapshotCatchUpEntries : 0);
      const actual = after.snapshot?.index ?? 0;
      const wrong =
        findMismatch("snapshot.index", expected, actual) ??
        findMismatch("log.prevIndex", compacted, after.log.prevIndex);
      if (wrong === null) return;
      context.violate(`${id} has applied index ${after.lastApplied}, and has the wrong ${wrong}`, {
        member: id,
        snapshotEntries,
        snapshotCatchUpEntries,
      });
    },
  }),
};
