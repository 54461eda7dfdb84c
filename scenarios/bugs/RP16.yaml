id: RP16
title: A snapshot keeps no entries for slow followers
suite: raft
source: etcd, SnapshotCatchUpEntries
violates: [raft/snapshots-are-due]
faults: none
edits:
  - file: models/raft/snapshot.ts
    find: "lastApplied - config.snapshotCatchUpEntries"
    replace: "lastApplied"
