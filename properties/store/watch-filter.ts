import { watchGuarantee } from "./watch-guarantee.ts";

/**
 * Checks that a watch delivers only events that match its key range, its filters and its start revision, which may be
 * in the future.
 */
export const watchFilter = watchGuarantee(
  "store/watch-filter",
  "filter",
  "A watch delivers only events from its range, its start revision on, that its filters let through.",
  'etcd, rpc.proto, WatchCreateRequest: "start_revision is an optional revision to watch from (inclusive)", "filters filter the events at server side before it sends back to the watcher"; etcd#20221',
);
