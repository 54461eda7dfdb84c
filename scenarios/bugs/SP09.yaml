id: SP09
title: A stream carries one response more than its window
suite: store
source: etcd, watchableStore.notify
violates: [store/watch-flow-control]
faults: slow client
edits:
  - file: models/store/watchers.ts
    find: "acked >= state.config.watchWindow"
    replace: "acked > state.config.watchWindow"
