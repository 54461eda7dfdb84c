id: U04
title: Votes twice, with an edit of a file whose folder was renamed later
suite: raft
source: a test
violates: [raft/election-safety]
faults: split vote
edits:
  - file: models/raft/vote.ts
    find: if (state.votedFor === candidate) return true;
    replace: if (state.votedFor !== undefined) return true;
  - file: src/raft/suites/raft/suite.ts
    find: export const raftSuite
    replace: |-
      console.log("The edit applies.");
      export const raftSuite
