import { isReadRequest } from "../../../src/engine/checkers/models/store.ts";
import { callSituation } from "./from-calls.ts";

/** A transaction with writes is refused because it would read a compacted revision. */
export const transactionRefusedAsCompacted = callSituation(
  "transaction-refused-as-compacted",
  "etcd#18667: all members must refuse it, however far they have removed their history",
  (context) => ({
    returned({ op: { request, response } }) {
      if (request.kind !== "txn" || isReadRequest(request)) return;
      if (response?.kind === "error" && response.code === "compacted") context.reach();
    },
  }),
);
