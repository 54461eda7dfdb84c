import type { StoreModelRequest } from "../../../src/engine/checkers/models/store.ts";
import { callSituation } from "./from-calls.ts";

/** A member refuses a client, and another member answers the same request. */
export const callRetriedElsewhere = callSituation(
  "call-retried-elsewhere",
  "etcd, clientv3: a call that was not carried out is tried at another endpoint",
  (context) => {
    /** By request, which is the same object in each attempt: the member that did not answer. */
    const refusedBy = new WeakMap<StoreModelRequest, string>();
    return {
      never: ({ server, op }) => void refusedBy.set(op.request, server),
      unknown: ({ server, op }) => void refusedBy.set(op.request, server),
      returned({ server, op }) {
        const earlier = refusedBy.get(op.request);
        if (earlier !== undefined && earlier !== server) context.reach();
      },
    };
  },
);
