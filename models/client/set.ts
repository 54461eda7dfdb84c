import type { StoreRequest } from "../store/types.ts";
import { EMPTY_MEMO, expectKind, goBack, goOn, RECIPE_DEFAULTS, succeed } from "./calls.ts";
import { note } from "./notes.ts";
import type { Recipe, WorkOf } from "./recipe.ts";
import { put, rangeOf, rangeUnder } from "./requests.ts";

/**
 * Adds an element to a set by writing the key `set/element`. If the outcome is unknown, the client reads the key. If
 * the key exists, the element is in the set, no matter who wrote it. Otherwise the client writes it again: the first
 * put may still be applied, but that is harmless in a grow-only set.
 */
export const setAdd: Recipe<WorkOf<"setAdd">> = {
  ...RECIPE_DEFAULTS,
  begin: (turn, session, work) => goOn(turn, session, "put", EMPTY_MEMO, putOf(work)),
  answered(turn, session, work, answer) {
    if (work.step === "put") succeed(turn, session, null, expectKind(answer, "put"));
    else if (expectKind(answer, "range").kvs.length === 0) goOn(turn, session, "put", EMPTY_MEMO, putOf(work));
    else {
      turn.note(note.setAddFound);
      succeed(turn, session, null, answer);
    }
  },
  unknown(turn, session, work) {
    turn.note(note.callReadAfterUnknown);
    const { set, element } = work.request;
    work.doubtful = true;
    goBack(turn, session, "look", EMPTY_MEMO, rangeOf(`${set}/${element}`));
  },
};

function putOf({ request: { set, element } }: WorkOf<"setAdd">): StoreRequest {
  return put(`${set}/${element}`, element, 0);
}

/** Reads all elements, in the order of their keys. */
export const setRead: Recipe<WorkOf<"setRead">> = {
  ...RECIPE_DEFAULTS,
  begin: (turn, session, work) => goOn(turn, session, "read", EMPTY_MEMO, rangeUnder(work.request.set)),
  answered(turn, session, work, answer) {
    const prefix = work.request.set.length + 1;
    const elements = expectKind(answer, "range").kvs.map(({ key }) => key.slice(prefix));
    succeed(turn, session, elements, answer);
  },
};
