id: R18
title: A leader transfers leadership to a demoted member
suite: raft
source: raft 8b0d0e9
violates: [raft/transfer-to-voter, raft/proposals-settle, raft/transfer-hands-over]
faults: interleaving
properties: [raft/transfer-to-voter]
edits:
  - file: models/raft/transfer.ts
    find: |2
        if (!inForce(state).voters.includes(to)) return refuse(state, id, "the target is not a voter", effects);
    replace: |2
