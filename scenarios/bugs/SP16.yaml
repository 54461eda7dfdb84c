id: SP16
title: A store's member grants pre-votes while it hears from a leader
suite: store
source: Raft thesis 9.6
violates: [store/leader-stickiness]
faults: partition
edits:
  - file: models/raft/vote.ts
    find: "  if (leaderIsAlive(state, now)) return refused(note.preVoteRefusedLeaderAlive, effects);\n"
    replace: ""
