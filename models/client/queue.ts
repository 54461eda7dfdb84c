import { EMPTY_MEMO, expectKind, finish, goBack, goOn, RECIPE_DEFAULTS, succeed } from "./calls.ts";
import { note } from "./notes.ts";
import type { Recipe, WorkOf } from "./recipe.ts";
import { createdAt, oldest, put, rangeUnder, unchanged, writeIf } from "./requests.ts";
import type { ClientState } from "./types.ts";

/**
 * Enqueues a value by writing it under a new key that is unique within the run (etcd, contrib/recipes, newUniqueKV). A
 * put with an unknown outcome is not retried: if the value has already been dequeued, the retry would enqueue it a
 * second time.
 */
export const enqueue: Recipe<WorkOf<"enqueue">> = {
  ...RECIPE_DEFAULTS,
  begin(turn, session, work) {
    const { queue, value } = work.request;
    const key = `${queue}/${uniqueName(turn.state)}`;
    turn.state.ids++;
    goOn(turn, session, "put", EMPTY_MEMO, writeIf([createdAt(key, 0)], [put(key, value, 0)]));
  },
  answered(turn, session, _work, answer) {
    // Only a copy of this call can have created the key, so the value is in the queue once.
    if (!expectKind(answer, "txn").succeeded) turn.note(note.casConflict);
    succeed(turn, session, null, answer);
  },
};

/**
 * Returns a unique name for a queue key, built from the client's boot time, id counter and name. etcd uses the current
 * time instead. The sort order of the names has no meaning.
 */
function uniqueName({ bootedAt, ids, config }: ClientState): string {
  return `${String(bootedAt).padStart(12, "0")}${String(ids).padStart(6, "0")}-${config.id}`;
}

/**
 * Dequeues a value: deletes the queue's oldest key if it has not changed since it was read, and otherwise reads the
 * queue again (etcd, contrib/recipes, claimFirstKey).
 */
export const dequeue: Recipe<WorkOf<"dequeue">> = {
  ...RECIPE_DEFAULTS,
  begin: (turn, session, work) => goOn(turn, session, "read", EMPTY_MEMO, rangeUnder(work.request.queue)),
  answered(turn, session, work, answer) {
    if (work.step === "read") {
      const first = oldest(expectKind(answer, "range").kvs);
      if (first === undefined) {
        turn.note(note.queueEmpty);
        succeed(turn, session, null, answer);
        return;
      }
      const { key, value, modRevision } = first;
      const take = writeIf([unchanged(key, modRevision)], [{ kind: "deleteRange", key, rangeEnd: "", prevKv: false }]);
      goOn(turn, session, "take", { value }, take);
    } else if (expectKind(answer, "txn").succeeded) succeed(turn, session, work.memo.value!, answer);
    else {
      turn.note(note.casConflict);
      goBack(turn, session, "read", EMPTY_MEMO, rangeUnder(work.request.queue));
    }
  },
  unknown: (turn, session, work, error) =>
    finish(turn, session, "unknown", error?.code ?? null, work.memo.value!, error),
};
