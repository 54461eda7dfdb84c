import { watchSituation } from "./from-ledgers.ts";

/** A coverage goal that is reached when a member splits a watch response into fragments. */
export const watchFragmented = watchSituation(
  "watch-fragmented",
  "etcd, rpc.proto, WatchCreateRequest.fragment",
  (reach) => ({
    sent(_stream, { fragment }) {
      if (fragment) reach();
    },
  }),
);
