id: RP08
title: Granting a vote does not restart the election timeout
suite: raft
source: Raft paper, figure 2
violates: [raft/election-timeout]
faults: leader lost
edits:
  - file: models/raft/vote.ts
    find: "  effects.push(electionTimer(state.config));\n  return replyVote(voted"
    replace: "  return replyVote(voted"
