id: E03
title: Defragmentation saves the data without the applied index
suite: store
source: etcd PR 14685
violates: [store/applied-once, store/backend-commits]
faults: crash after a defragmentation
edits:
  - file: models/store/calls.ts
    find: |2
        commitBackend(turn, true);
    replace: |2
        turn.persist({ kind: "backend", consistentIndex: turn.state.server.committedIndex, content: turn.store }, true);
