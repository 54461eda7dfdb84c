id: SP12
title: A defragmentation is answered before it is on disk
suite: store
source: etcd, backend.Defrag
violates: [store/backend-commits]
faults: none
edits:
  - file: models/store/calls.ts
    find: "commitBackend(turn, true);"
    replace: "commitBackend(turn, false);"
