import type { RequestId } from "../../../models/kernel/index.ts";
import { isReadRequest } from "../../../src/engine/checkers/models/store.ts";
import { callSituation } from "./from-calls.ts";

/** The outcome of a write is unknown to its client, and the write has not happened by the end of the run. */
export const unknownOutcomeNeverHappened = callSituation(
  "unknown-outcome-never-happened",
  "Raft 5.3: entries of a deposed leader that were not committed may be overwritten",
  (context, ledger) => {
    const unknown: RequestId[] = [];
    return {
      unknown({ id, op }) {
        if (!isReadRequest(op.request)) unknown.push(id);
      },
      own: {
        atEnd() {
          if (unknown.some((id) => ledger.placeOf(id) === undefined)) context.reach();
        },
      },
    };
  },
);
