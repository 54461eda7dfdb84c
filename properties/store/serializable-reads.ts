import { applyRequest, matchesResponse, stateAtRevision } from "../../src/engine/checkers/models/store.ts";
import { describeWrongAnswer } from "./answers.ts";
import { describeRequest, isSerializable } from "./calls.ts";
import { storeLedgerOf } from "./ledger.ts";
import type { StoreProperty } from "./store-property.ts";

export const serializableReads: StoreProperty = {
  id: "store/serializable-reads",
  kind: "always",
  summary: "A serializable read may be old, but returns exactly what was there at the revision that it names.",
  source:
    'etcd, KV API guarantees: serializable reads "may access stale data with respect to quorum"; data at a revision is the same for all: "Any completed operations are durable"',
  monitor(context) {
    const ledger = storeLedgerOf(context);
    return ledger.monitor({
      returned({ id, client, server, op }) {
        const { request, response } = op;
        if (response === null || ledger.incomplete || !isSerializable(request)) return;
        const { committed } = ledger;
        const evidence = { id, request, response, answeredBy: server };
        if (response.kind === "error") {
          if (response.code !== "compacted" || request.kind !== "range") return;
          if (request.revision <= 0) {
            const explanation = `${client}'s ${describeRequest(request)} at the current revision is refused by ${server} as compacted`;
            context.violate(explanation, evidence);
            return;
          }
          if (request.revision < committed.compactRevision) return;
          context.violate(
            `${client}'s ${describeRequest(request)} at revision ${request.revision} is refused by ${server} as compacted, but only what is before revision ${committed.compactRevision} is`,
            evidence,
          );
          return;
        }
        const state = stateAtRevision(committed, response.revision);
        if (state === undefined) {
          context.violate(
            `${client}'s ${describeRequest(request)} is answered by ${server} at revision ${response.revision}, but the members have got to ${committed.revision} only`,
            evidence,
          );
          return;
        }
        const expected = applyRequest(state, request).response;
        if (matchesResponse(expected, response)) return;
        context.violate(
          `${client}'s ${describeRequest(request)} is answered by ${server} at revision ${response.revision} with the wrong ${describeWrongAnswer(expected, response)}`,
          { ...evidence, expected },
        );
      },
    });
  },
};
