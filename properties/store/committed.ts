import { at } from "../../models/kernel/index.ts";
import type { Revision, StoreState } from "../../models/store/types.ts";
import { CommittedEvents } from "../../src/engine/checkers/committed-events.ts";
import { sharedByRun } from "../../src/engine/checkers/shared-monitor.ts";

/** The committed history of a run, taken from the first member that applies each command. */
export class CommittedHistory {
  readonly events = new CommittedEvents();
  /** The highest revision up to which some member has compacted. */
  compactRevision: Revision = 0;

  /**
   * Adds the revisions that are new in a member's content to the history. An installed snapshot includes its own
   * events.
   */
  take(content: StoreState): void {
    const { events } = this;
    if (content.compactRevision > this.compactRevision) this.compactRevision = content.compactRevision;
    for (let revision = Math.max(events.latest + 1, content.eventsFrom); revision <= content.revision; revision++) {
      const changes = at(content.events, revision - content.eventsFrom);
      if (changes !== undefined) events.add(revision, changes);
    }
  }
}

/**
 * Returns the record of the store's committed changes by revision, which all monitors of a run share. A monitor that
 * reads it must also keep it up to date, by passing the members' store states to its `take` method.
 */
export const committedHistoryOf = sharedByRun(() => new CommittedHistory());
