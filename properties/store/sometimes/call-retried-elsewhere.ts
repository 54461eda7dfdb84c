import type { StoreModelRequest } from "../../../src/engine/checkers/models/store.ts";
import { callSituation } from "./from-calls.ts";

/** A member refuses a client, and another member answers the same request. */
export const callRetriedElsewhere = callSituation(
  "call-retried-elsewhere",
  "etcd, clientv3: a call that was not carried out is tried at another endpoint",
  (context) => {
    /**
     * The member that did not serve each request. The key is the request object, which is the same in every attempt.
     */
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
