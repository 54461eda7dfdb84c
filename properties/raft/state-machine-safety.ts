import type { Entry, Index, RaftTypes } from "../../models/raft/types.ts";
import { samePlainData } from "../../src/engine/checkers/plain-data.ts";
import type { Monitor } from "../../src/engine/checkers/property.ts";
import { IndexWindow } from "./index-window.ts";
import { describeEntry, entryAt, sameEntry } from "./log.ts";
import { remembered } from "./memory.ts";
import type { Member, MemberState, RaftContext, RaftProperty } from "./raft-property.ts";

/** The entry applied at an index, by the first member that did so. */
interface Applied {
  entry: Entry | null;
  member: string;
  /**
   * Whether the state machine's state after this entry (`application`) was recorded. A step may apply several entries,
   * so that state is only known if some member's step ended at this index.
   */
  hasApplication: boolean;
  application: unknown;
  applicationMember: string;
}

/**
 * Checks that members that have applied the same index have applied the same entries (Raft fig. 3, State Machine
 * Safety). Comparing the application's states also reveals an entry that was skipped or applied twice. States after
 * restarts and installed snapshots are compared too.
 */
export const stateMachineSafety: RaftProperty = {
  id: "raft/state-machine-safety",
  kind: "always",
  summary: "Members that have applied the same index have applied the same entries and are in the same state.",
  source:
    'Raft fig. 3, State Machine Safety: "if a server has applied a log entry at a given index to its state machine, no other server will ever apply a different log entry for the same index"',
  monitor: (context) => watchApplied(context, true),
};

/**
 * A variant of State Machine Safety that compares only the applied entries, for applications whose states may differ
 * after the same entries.
 */
export const stateMachineSafetyOfEntries: RaftProperty = {
  ...stateMachineSafety,
  summary: "Members apply the same entry at an index.",
  monitor: (context) => watchApplied(context, false),
};

function watchApplied(context: RaftContext, withApplication: boolean): Monitor<RaftTypes<unknown>> {
  const applied = new IndexWindow<Applied>(context);
  /** By process index: the index up to which the member's applied entries were compared. */
  const compared = remembered<Index[]>(context, []);

  function compareEntry(process: Member, index: Index, entry: Entry): void {
    const known = applied.get(index);
    if (known === undefined)
      applied.set(index, {
        entry,
        member: process.id,
        hasApplication: false,
        application: null,
        applicationMember: "",
      });
    else if (known.entry === null) {
      known.entry = entry;
      known.member = process.id;
    } else if (!sameEntry(known.entry, entry))
      context.violate(
        `at index ${index}, ${process.id} applies ${describeEntry(entry)}, but ${known.member} applied ${describeEntry(known.entry)}`,
        { index, members: [known.member, process.id], entries: [known.entry, entry] },
        "other-entry",
      );
  }

  function compareApplication(process: Member, state: MemberState): void {
    if (!withApplication) return;
    const index = state.lastApplied;
    const { application } = state;
    const known = applied.get(index);
    if (known === undefined)
      applied.set(index, {
        entry: null,
        member: "",
        hasApplication: true,
        application,
        applicationMember: process.id,
      });
    else if (!known.hasApplication) {
      known.hasApplication = true;
      known.application = application;
      known.applicationMember = process.id;
    } else if (known.application !== application && !samePlainData(known.application, application))
      context.violate(
        `after index ${index}, the state machine of ${process.id} is not in the state that it had at ${known.applicationMember}`,
        { index, members: [known.applicationMember, process.id], applications: [known.application, application] },
        "other-state",
      );
  }

  return {
    concerns: { changes: withApplication ? ["lastApplied", "application", "log"] : ["lastApplied", "log"] },
    onBoot(process) {
      compared[process.index] = process.state.lastApplied;
      compareApplication(process, process.state);
    },
    onStep(process, before, after) {
      const known = compared[process.index] ?? 0;
      if (after.lastApplied === known && after.application === before.application) return;
      // Entries that were compacted in this step, or came with a snapshot, are compared only by the application's
      // state.
      for (let index = Math.max(known, after.log.prevIndex) + 1; index <= after.lastApplied; index++) {
        const entry = entryAt(after.log, index);
        if (entry !== undefined) compareEntry(process, index, entry);
      }
      compareApplication(process, after);
      compared[process.index] = after.lastApplied;
    },
  };
}
