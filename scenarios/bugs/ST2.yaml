id: ST2
title: A member of a cluster's store votes for every candidate that asks
suite: control-plane
source: Raft paper fig. 2
violates: [store/single-vote, store/election-safety]
faults: split vote
edits:
  - file: models/raft/vote.ts
    find: |
        if (state.votedFor === candidate) return true;
    replace: |
        if (state.votedFor !== undefined) return true;
