import { watchGuarantee } from "./watch-guarantee.ts";

/**
 * Checks that, between two revisions that a watch has seen, it gets all committed events in its range and no others. A
 * new stream must continue the old one without a gap. A client may miss events only if it was told that they are
 * compacted.
 */
export const watchReliable = watchGuarantee(
  "store/watch-reliable",
  "reliable",
  "A watch leaves out no event in its range, even after a reconnect, and delivers only committed ones.",
  'etcd, API guarantees, Watch APIs: "Reliable - a sequence of events will never drop any subsequence of events within the available history window"; "Resumable - a broken watch can be resumed by establishing a new watch starting after the last revision received"; etcd#17529',
);
