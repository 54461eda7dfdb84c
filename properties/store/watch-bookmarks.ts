import { watchGuarantee } from "./watch-guarantee.ts";

/**
 * Checks progress notifications: a response without events says that all events up to its revision were sent, so none
 * of them may come later. No response may have a revision that its member has not reached, or one older than its own
 * events.
 */
export const watchBookmarks = watchGuarantee(
  "store/watch-bookmarks",
  "bookmarks",
  "When a watch reports progress up to a revision, it has delivered every event up to there.",
  'etcd, API guarantees, Watch APIs: "Bookmarkable - Progress notification events guarantee that all events up to a revision have been already delivered"; etcd#15220',
);
