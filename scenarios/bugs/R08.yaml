id: R08
title: A leader answers reads by its lease although members do not ignore votes
suite: raft
source: raft 926a44a
violates: [raft/leader-stickiness, raft/linearizable-reads, raft/votes-are-answered]
faults: partition, clock drift
edits:
  - file: models/raft/vote.ts
    find: |2
        return message.term >= state.currentTerm && leaderIsAlive(state, now);
    replace: |2
        return message.term < 0;
