import { watchGuarantee } from "./watch-guarantee.ts";

/**
 * Checks that a watch delivers all events of a revision together. A revision may be split into fragments only if the
 * watch has asked for that.
 */
export const watchAtomic = watchGuarantee(
  "store/watch-atomic",
  "atomic",
  "A watch delivers all events of a revision together.",
  'etcd, API guarantees, Watch APIs: "Atomic - a list of events is guaranteed to encompass complete revisions; updates in the same revision over multiple keys will not be split over several lists of events."',
);
