id: FT23
title: "The deletion of a collection passes the grace period of one pod on to the following ones"
suite: control-plane
source: "kubernetes PR 100101"
violates: [apiserver/deletions-follow-options]
faults: "none; the collection has two pods with different grace periods"
edits:
  - file: models/apiserver/rest/collection.ts
    find: "  return beginWrite(turn, flight, resource, next.key, { kind: \"delete\", options: { ...options, preconditions } });"
    replace: |2-
        // The deletions share their options, into which each writes its grace period.
        let grace = options.gracePeriodSeconds ?? null;
        for (const earlier of flight.listed.slice(0, flight.listed.length - left.length - 1)) {
          const seconds = turn.strategyFor(resource, earlier).gracePeriodSeconds(earlier, grace);
          if (seconds === null) continue;
          if (earlier.metadata.deletionTimestamp === undefined) grace = seconds;
          else if (grace === null && (earlier.metadata.deletionGracePeriodSeconds ?? 0) > 0) grace = earlier.metadata.deletionGracePeriodSeconds!;
        }
        const shared = grace === null ? options : { ...options, gracePeriodSeconds: grace };
        return beginWrite(turn, flight, resource, next.key, { kind: "delete", options: { ...shared, preconditions } });
