import { watchGuarantee } from "./watch-guarantee.ts";

/**
 * Checks that a watch delivers events in the order of their revisions. The sequence numbers of a stream's responses
 * must increase too.
 */
export const watchOrdered = watchGuarantee(
  "store/watch-ordered",
  "ordered",
  "A watch delivers events in the order of their revisions.",
  'etcd, API guarantees, Watch APIs: "Ordered - events are ordered by revision. An event will never appear on a watch if it precedes an event in time that has already been posted."',
);
