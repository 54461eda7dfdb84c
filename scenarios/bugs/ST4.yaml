id: ST4
title: A member of a cluster's store sends its vote before it is persisted
suite: control-plane
source: Raft paper fig. 2
violates: [store/monotonic-terms, store/single-vote, store/election-safety]
faults: crash
edits:
  - file: models/raft/vote.ts
    find: |2
        const voted = update(current, { votedFor: from });
        persistHardState(state, voted, effects);
    replace: |2
        const voted = update(current, { votedFor: from });
