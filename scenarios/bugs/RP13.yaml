id: RP13
title: Followers learn of a commit only with the next heartbeat
suite: raft
source: etcd raft, bcastAppend
violates: [raft/commits-are-prompt]
faults: none
edits:
  - file: models/raft/replication-leader.ts
    find: "const sent = sendToAll(state, state.log, leader, commitIndex, NO_ENTRIES, effects);"
    replace: "const sent = sendToAll(state, state.log, leader, state.commitIndex, NO_ENTRIES, effects);"
