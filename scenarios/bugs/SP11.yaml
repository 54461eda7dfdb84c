id: SP11
title: A stream is closed because it had nothing to deliver for a while
suite: store
source: etcd, v3rpc/watch.go, serverWatchStream
violates: [store/watch-streams-end]
faults: none
edits:
  - file: models/store/watchers.ts
    find: "if (unheard && turn.now"
    replace: "if (turn.now"
