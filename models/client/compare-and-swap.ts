import type { Draft } from "../kernel/index.ts";
import type { Key, KeyValue, StoreResponse } from "../store/types.ts";
import { EMPTY_MEMO, endUnknown, expectKind, finish, goBack, goOn, RECIPE_DEFAULTS, succeed } from "./calls.ts";
import { note } from "./notes.ts";
import type { Recipe, WorkOf } from "./recipe.ts";
import { numberOf, put, rangeOf, reads, unchanged, writeIf } from "./requests.ts";
import type { ClientTurn, SessionDraft } from "./turn.ts";

/**
 * Increments a number: reads it, then writes it plus 1 if the key has not changed since the read (etcd,
 * clientv3/concurrency, STM).
 *
 * If the outcome of the put is unknown, so is the outcome of the increment: the client could read the number again, but
 * could not tell who wrote it.
 */
export const increment: Recipe<WorkOf<"increment">> = {
  ...RECIPE_DEFAULTS,
  begin: (turn, session, work) => goOn(turn, session, "read", EMPTY_MEMO, rangeOf(work.request.key)),
  answered(turn, session, work, answer) {
    const { key } = work.request;
    if (work.step === "read") {
      const kv = expectKind(answer, "range").kvs[0];
      const seen = numberOf(kv);
      if (seen === null) {
        finish(turn, session, "failed", null, null, answer);
        return;
      }
      const next = seen + 1;
      const swap = writeIf([unchanged(key, modOf(kv))], [put(key, String(next), 0)]);
      goOn(turn, session, "swap", { next }, swap);
    } else if (expectKind(answer, "txn").succeeded) succeed(turn, session, work.memo.next!, answer);
    else {
      turn.note(note.casConflict);
      goBack(turn, session, "read", EMPTY_MEMO, rangeOf(key));
    }
  },
  unknown: (turn, session, work, error) =>
    finish(turn, session, "unknown", error?.code ?? null, work.memo.next!, error),
};

/**
 * Implements the client's `transfer` request. It reads two accounts, and moves an amount between them if the source has
 * enough and neither account has changed since the read. After a conflict, it reads them again.
 */
export const transfer: Recipe<WorkOf<"transfer">> = {
  ...RECIPE_DEFAULTS,
  begin: readAccounts,
  answered(turn, session, work, answer) {
    const { from, to } = work.request;
    const { responses, succeeded } = expectKind(answer, "txn");
    if (work.step === "read") move(turn, session, work, responses, answer);
    else if (succeeded) succeed(turn, session, work.request.amount, answer);
    else {
      turn.note(note.casConflict);
      goBack(turn, session, "read", EMPTY_MEMO, readsOf(from, to));
    }
  },
  unknown(turn, session, work, error) {
    if (work.step === "read") endUnknown(turn, session, work, error);
    else finish(turn, session, "unknown", error?.code ?? null, work.request.amount, error);
  },
};

function readAccounts(turn: ClientTurn, session: SessionDraft, work: Draft<WorkOf<"transfer">>): void {
  const { from, to } = work.request;
  // A transfer to the same account changes nothing, and a transaction must not put a key twice.
  if (from === to) succeed(turn, session, 0, null);
  else goOn(turn, session, "read", EMPTY_MEMO, readsOf(from, to));
}

function readsOf(from: Key, to: Key): ReturnType<typeof reads> {
  return reads([rangeOf(from), rangeOf(to)]);
}

function move(
  turn: ClientTurn,
  session: SessionDraft,
  { request }: Draft<WorkOf<"transfer">>,
  accounts: readonly StoreResponse[],
  answer: StoreResponse,
): void {
  const { from, to, amount } = request;
  const source = firstOf(accounts[0]);
  const target = firstOf(accounts[1]);
  const left = numberOf(source);
  const right = numberOf(target);
  if (left === null || right === null) finish(turn, session, "failed", null, null, answer);
  else if (left < amount) {
    turn.note(note.transferNotEnough);
    succeed(turn, session, 0, answer);
  } else {
    const same = [unchanged(from, modOf(source)), unchanged(to, modOf(target))];
    const moved = [put(from, String(left - amount), 0), put(to, String(right + amount), 0)];
    goOn(turn, session, "swap", EMPTY_MEMO, writeIf(same, moved));
  }
}

function firstOf(response: StoreResponse | undefined): KeyValue | undefined {
  return response?.kind === "range" ? response.kvs[0] : undefined;
}

function modOf(kv: KeyValue | undefined): number {
  return kv === undefined ? 0 : kv.modRevision;
}
