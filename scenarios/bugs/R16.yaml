id: R16
title: A refused pre-vote gets no answer, so a member that is behind never learns the term
suite: raft
source: etcd#8501
violates: [raft/leader-is-elected, raft/votes-are-answered]
faults: mixed configuration
edits:
  - file: models/raft/vote.ts
    find: |2
        const term = voteGranted ? message.term : state.currentTerm;
    replace: |2
        if (!voteGranted) return state;
        const term = message.term;
