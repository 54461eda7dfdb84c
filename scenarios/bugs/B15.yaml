id: B15
title: A store's member restores a snapshot although its own log is longer and matches
suite: store
source: raft 80615be, ecedf73
violates: [store/committed-entries-stay, store/snapshots-are-installed]
faults: delay
properties: [store/committed-entries-stay]
edits:
  - file: models/raft/snapshot.ts
    find: |
        if (holds(state.log, snapshot.index, snapshot.term)) {
    replace: |
        if (snapshot.index < 0) {
focus:
  system:
    config:
      {
        snapshotEntries: 5,
        snapshotCatchUpEntries: 0,
        entriesPerAppendMax: 1,
        inflightAppendsMax: 64,
        pipelining: true,
      }
  network: { latencyJitterUs: 1000, tailDoublingsMax: 6 }
