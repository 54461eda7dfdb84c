id: RP17
title: A snapshot that matches the log commits nothing
suite: raft
source: etcd raft, restore
violates: [raft/snapshots-are-installed]
faults: delay
edits:
  - file: models/raft/snapshot.ts
    find: "return update(state, { commitIndex: snapshot.index });"
    replace: "return state;"
