import { watchGuarantee } from "./watch-guarantee.ts";

/**
 * Checks that a watch delivers each change of a key only once, across all of its streams: a new stream must begin after
 * the last event of the old one.
 */
export const watchUnique = watchGuarantee(
  "store/watch-unique",
  "unique",
  "A watch delivers each change of a key only once.",
  'etcd, API guarantees, Watch APIs: "Unique - an event will never appear on a watch twice"; etcd#17247',
);
