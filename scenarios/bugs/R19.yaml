id: R19
title: A learner becomes leader
suite: raft
source: raft db54973, abb533c
violates: [raft/elected-by-quorum, raft/election-safety, raft/leader-is-elected, raft/election-timeout]
faults: stale configuration
edits:
  - file: models/raft/election.ts
    find: |2
        return isVoter(inForce(state), state.config.id) || isStillNeeded(state);
    replace: |2
        return memberIds(inForce(state)).includes(state.config.id);
