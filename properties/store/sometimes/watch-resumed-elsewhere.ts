import { watchSituation } from "./from-ledgers.ts";

/**
 * A coverage goal that is reached when a client's watch stream breaks, and the client resumes the watch at another
 * member.
 */
export const watchResumedElsewhere = watchSituation(
  "watch-resumed-elsewhere",
  "etcd, API guarantees, Watch APIs, Resumable",
  (reach) => ({
    taken(stream, { events }) {
      if (stream.resumed && stream.member !== stream.memberBefore && events.length > 0) reach();
    },
  }),
);
