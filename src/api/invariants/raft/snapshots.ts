/** The properties of a user's Raft that has snapshots. */
import type { Index, Term } from "../../../../models/raft/types.ts";
import { entryAt } from "../../../../properties/raft/log.ts";
import { remembered } from "../../../../properties/raft/memory.ts";
import { stateMachineSafety } from "../../../../properties/raft/state-machine-safety.ts";
import { truncate } from "../../../engine/narration/text.ts";
import { identityOf } from "../functions.ts";
import type { MemberProperty } from "./cluster.ts";

/**
 * The property that members have the same state machine at the same applied index. It is needed because Log Matching
 * cannot compare entries that a snapshot has replaced.
 */
export const statesAgree: MemberProperty = {
  id: "raft/states-agree",
  kind: "always",
  source: stateMachineSafety.source,
  required: true,
  monitor(_members, context) {
    const firstAt = remembered(context, new Map<Index, { readonly member: string; readonly identity: string }>());
    return {
      onStatus(member, { applied, firstIndex }) {
        const { id, state } = member;
        const { index } = applied!;
        // A crash may still undo the entries that a sole voter has applied in this step.
        if (member.mayUndo(index) || index > Math.max(state.commitIndex, firstIndex - 1)) return;
        const identity = identityOf(applied!.state);
        const first = firstAt.get(index);
        if (first === undefined) firstAt.set(index, { member: id, identity });
        else if (first.identity !== identity)
          context.violate(
            `after index ${index}, ${id} has the state ${truncate(identity, 100)}, but ${first.member} had ${truncate(first.identity, 100)}`,
            { index, members: [first.member, id] },
          );
        else if (index > 0) context.reach();
      },
    };
  },
};

export const snapshotsAreCommitted: MemberProperty = {
  id: "raft/snapshots-are-committed",
  kind: "always",
  source: 'Raft 7: "each server takes snapshots independently, covering just the committed entries in its log"',
  monitor(_members, context) {
    const firstAt = remembered(
      context,
      new Map<Index, { readonly term: Term; readonly member: string; readonly isSnapshot: boolean }>(),
    );
    const highest = remembered(context, { commitIndex: -1 });
    function note(member: string, index: Index, term: Term, isSnapshot: boolean): void {
      const own = { term, member, isSnapshot };
      const first = firstAt.getOrInsert(index, own);
      // Check only pairs that involve a snapshot. State Machine Safety already compares pairs of entries.
      if (first.term !== term && (isSnapshot || first.isSnapshot)) {
        const [one, other] = [own, first].map(
          (seen) =>
            `${seen.isSnapshot ? "the snapshot" : "the committed entry"} of ${seen.member} has term ${seen.term}`,
        );
        context.violate(`at index ${index}, ${one}, but ${other}`, { index, members: [first.member, member] });
      }
    }
    return {
      onChange({ id, state: { log, commitIndex } }, before) {
        for (let index = Math.max(before.commitIndex, log.prevIndex) + 1; index <= commitIndex; index++)
          note(id, index, entryAt(log, index)!.term, false);
      },
      onStatus(member, { snapshot, commitIndex }, previous) {
        if (snapshot !== null && !member.mayUndo(snapshot.index)) note(member.id, snapshot.index, snapshot.term, true);
        // A program may publish a snapshot before any member has published the commit.
        if (!member.isExact) return;
        const covered = snapshot?.index ?? 0;
        // A cluster may begin with a snapshot, for which there was no commit.
        highest.commitIndex = Math.max(highest.commitIndex, commitIndex, previous ? 0 : covered);
        if (covered > highest.commitIndex)
          context.violate(
            `the snapshot of ${member.id} covers index ${covered}, but no member has committed more than index ${highest.commitIndex}`,
            { member: member.id, index: covered, commitIndex: highest.commitIndex },
            "uncommitted",
          );
      },
    };
  },
};

/**
 * The property that a restart brings back no entry that contradicts the member's snapshot. With such an entry, its log
 * seems older than it is, so it may vote for a candidate that lacks committed entries. A member may still store a
 * snapshot first, and remove such entries in a later step.
 */
export const replacedEntriesStayRemoved: MemberProperty = {
  id: "raft/replaced-entries-stay-removed",
  kind: "always",
  source:
    'Raft 7: a follower "discards its entire log; it is all superseded by the snapshot and may possibly have uncommitted entries that conflict with the snapshot"',
  monitor(_members, context) {
    /** For each member: the index of its snapshot, or -1 if an entry contradicts it or there is none. */
    const consistentAt = remembered(context, new Map<string, Index>());
    return {
      onStatus({ id }, { snapshot, log, firstIndex }, previous) {
        const next = snapshot === null ? undefined : log[snapshot.index + 1 - firstIndex];
        const isStale = snapshot !== null && next !== undefined && next.term < snapshot.term;
        if (isStale && !previous && consistentAt.get(id) === snapshot.index)
          context.violate(
            `${id} restarts with an entry of term ${next.term} at index ${snapshot.index + 1}, which it had removed, after its snapshot of term ${snapshot.term}`,
            { member: id, index: snapshot.index + 1, term: next.term, snapshotTerm: snapshot.term },
          );
        consistentAt.set(id, snapshot === null || isStale ? -1 : snapshot.index);
      },
    };
  },
};

/**
 * Creates a `sometimes` property that is reached when a member has a new snapshot.
 *
 * @param isInstalled whether the snapshot must end in an entry that the member did not have
 */
export function snapshotSituation(id: string, source: string, isInstalled: boolean): MemberProperty {
  return {
    id: `raft/sometimes/${id}`,
    kind: "sometimes",
    source,
    monitor: (_members, context) => ({
      onStatus(_member, { snapshot, role }, previous) {
        if (!previous || snapshot === null || snapshot.index <= (previous.snapshot?.index ?? -1)) return;
        const hadEntry = previous.log[snapshot.index - previous.firstIndex]?.term === snapshot.term;
        if (isInstalled ? !hadEntry && role !== "leader" : hadEntry) context.reach();
      },
    }),
  };
}
