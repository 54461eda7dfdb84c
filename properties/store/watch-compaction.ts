import { watchGuarantee } from "./watch-guarantee.ts";

/**
 * Checks that a watch from a compacted revision is cancelled, with a response that names the oldest remaining revision.
 * A watch that starts at that revision or later must get all events, including those at that revision.
 */
export const watchCompaction = watchGuarantee(
  "store/watch-compaction",
  "compaction",
  "A watch from a compacted revision is told so, and everything later is served, even the last deletion.",
  'etcd, rpc.proto, WatchResponse.compact_revision: "set to the minimum index if a watcher tries to watch at a compacted index. This happens when creating a watcher at a compacted revision or the watcher cannot catch up with the progress of the key-value store"; etcd#18089, #19179',
);
