import { watchGuarantee } from "./watch-guarantee.ts";

/**
 * Checks that the previous value in a watch event is the one before the event's revision. A watch gets previous values
 * only if it has asked for them.
 */
export const watchPreviousValue = watchGuarantee(
  "store/watch-previous-value",
  "previousValue",
  "The previous value in an event is the one before the event's revision.",
  'etcd, rpc.proto, WatchCreateRequest.prev_kv: "If prev_kv is set, created watcher gets the previous KV before the event happens. If the previous KV is already compacted, nothing will be returned."',
);
