id: SP13
title: A compaction leaves the tombstones of deleted keys
suite: store
source: etcd, keyIndex.compact
violates: [store/history-is-removed]
faults: none
edits:
  - file: models/store/compaction.ts
    find: "? position + 1 : position;"
    replace: "? position : position;"
