id: AU02
title: An acknowledgement frees only one append of the window
suite: raft
source: etcd raft, Inflights.FreeLE
violates: [raft/flow-control]
faults: message loss
edits:
  - file: models/raft/progress.ts
    find: 'return first === 0 ? inflight : inflight.slice(first);'
    replace: 'return first === 0 ? inflight : inflight.slice(1);'
