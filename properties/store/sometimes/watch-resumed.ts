import { watchSituation } from "./from-ledgers.ts";

/**
 * A coverage goal that is reached when a client's watch stream breaks, and the stream that replaces it delivers the
 * events that happened in between.
 */
export const watchResumed = watchSituation("watch-resumed", "etcd, API guarantees, Watch APIs, Resumable", (reach) => ({
  taken(stream, { events }) {
    if (stream.resumed && events.length > 0) reach();
  },
}));
