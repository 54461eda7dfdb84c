import { isReadRequest } from "../../../src/engine/checkers/models/store.ts";
import { isSerializable } from "../calls.ts";
import { isLeading } from "../store-property.ts";
import { callSituation } from "./from-calls.ts";

/** A linearizable read is answered while two members believe that they lead. */
export const twoLeadersWhileRead = callSituation(
  "two-leaders-while-read",
  "Raft thesis 6.4: a leader may have been superseded without being aware of it",
  (context) => ({
    returned({ op }) {
      if (!isReadRequest(op.request) || isSerializable(op.request)) return;
      if (context.processes.filter(isLeading).length > 1) context.reach();
    },
  }),
);
