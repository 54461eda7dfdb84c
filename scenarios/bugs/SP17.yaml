id: SP17
title: A store's member ignores a snapshot that is only one entry ahead of its commit index
suite: store
source: etcd raft, restore
violates: [store/snapshots-are-installed]
faults: delay
edits:
  - file: models/raft/snapshot.ts
    find: "snapshot.index <= state.commitIndex"
    replace: "snapshot.index <= state.commitIndex + 1"
