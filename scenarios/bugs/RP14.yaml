id: RP14
title: A leader has one append more in flight than its window allows
suite: raft
source: etcd raft, Config.MaxInflightMsgs
violates: [raft/flow-control]
faults: none
edits:
  - file: models/raft/progress.ts
    find: "progress.inflight.length >= ("
    replace: "progress.inflight.length > ("
