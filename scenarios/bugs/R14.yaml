id: R14
title: A leader proposes to leave a joint configuration while entries before that are under way
suite: raft
source: raft bd3c759
violates: [raft/one-change-pending, raft/membership-change-completes]
faults: entries in flight
edits:
  - file: models/raft/membership.ts
    find: |2
        if (index > state.commitIndex) return state;
        if (isJoint(configuration)) {
    replace: |2
        if (index > state.commitIndex && !isJoint(configuration)) return state;
        if (isJoint(configuration)) {
