id: R08-store
title: A leader answers reads by its lease although members do not ignore votes, as clients see it
suite: store
source: raft 926a44a
violates: [store/linearizable-history, store/leader-stickiness]
faults: partition, clock drift
edits:
  - file: models/raft/vote.ts
    find: |2
        return message.term >= state.currentTerm && leaderIsAlive(state, now);
    replace: |2
        return message.term < 0;
focus:
  system:
    config: { preVote: false, checkQuorum: true, readMode: lease }
properties: [store/linearizable-history]
