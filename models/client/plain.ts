import { EMPTY_MEMO, expectKind, goOn, RECIPE_DEFAULTS, succeed } from "./calls.ts";
import type { Recipe, WorkOf } from "./recipe.ts";

/**
 * Implements a client request that consists of a single store call. A write with an unknown outcome is not retried,
 * because it might be applied twice.
 */
export const plainCall: Recipe<WorkOf<"call">> = {
  ...RECIPE_DEFAULTS,
  begin: (turn, session, work) => goOn(turn, session, "call", EMPTY_MEMO, work.request.request),
  answered: (turn, session, _work, answer) => succeed(turn, session, null, answer),
};

/** Compacts the store up to the latest revision that the client has seen, minus `keep`. */
export const compactTo: Recipe<WorkOf<"compactTo">> = {
  ...RECIPE_DEFAULTS,
  begin(turn, session, work) {
    const revision = turn.state.seenRevision - work.request.keep;
    if (revision <= 0) succeed(turn, session, null, null);
    else goOn(turn, session, "compact", { revision }, { kind: "compact", revision });
  },
  answered: (turn, session, work, answer) => succeed(turn, session, work.memo.revision!, expectKind(answer, "compact")),
};
