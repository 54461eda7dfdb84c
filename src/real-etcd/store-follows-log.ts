import { committedHistoryOf } from "../../properties/store/committed.ts";
import { isMember, type StoreProperty } from "../../properties/store/store-property.ts";
import { sameVersion } from "../engine/checkers/committed-events.ts";
import { describeMismatch } from "../engine/checkers/mismatch.ts";

/**
 * A watch is often the first to reveal that a member has applied an entry wrongly, twice or not at all. This property
 * must precede those of watches, which would blame the watch, and let the run go on with a wrong store.
 */
export const storeFollowsLog: StoreProperty = {
  id: "real/store-follows-log",
  kind: "always",
  summary: "The revisions and changes that a member sends to watches are those of the entries that it has applied.",
  source: 'Raft §2: "Since the state machines are deterministic, each computes the same state"',
  monitor(context) {
    const history = committedHistoryOf(context);
    return {
      onSend(process, _to, response) {
        if (response.kind !== "watchResponse" || !isMember(process)) return;
        const { application } = process.state.raft;
        const member = process.id;
        const { revision } = application;
        if (response.revision > revision)
          context.violate(
            `${member} reports revision ${response.revision}, but the entries that it has applied lead only to revision ${revision}`,
            { member, sent: response.revision, revision },
            "revision-ahead",
          );
        history.take(application);
        for (const { kv } of response.events) {
          const changes = history.events.at(kv.modRevision);
          const expected = changes?.find((change) => change.kv.key === kv.key)?.kv;
          if (changes === null || (expected !== undefined && sameVersion(expected, kv))) continue;
          const problem =
            expected === undefined
              ? "that no applied entry makes"
              : `with the wrong ${describeMismatch("", expected, kv)}`;
          context.violate(
            `${member} reports a change of "${kv.key}" at revision ${kv.modRevision} ${problem}`,
            { member, sent: kv, expected: expected ?? null },
            "wrong-change",
          );
        }
      },
    };
  },
};
