id: B01
title: A member votes for every candidate that asks
suite: raft
source: Raft paper fig. 2
violates: [raft/election-safety, raft/votes-are-answered]
faults: split vote
properties: [raft/election-safety]
edits:
  - file: models/raft/vote.ts
    find: |2
        if (state.votedFor === candidate) return true;
    replace: |2
        if (state.votedFor !== undefined) return true;
