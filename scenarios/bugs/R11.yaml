id: R11
title: A member restores a snapshot although its own log is longer and matches
suite: raft
source: raft 80615be, ecedf73
violates: [raft/committed-entries-stay, raft/leader-completeness, raft/acknowledged-entries-stay, raft/durable-acknowledgements, raft/monotonic-commit-index, raft/snapshots-are-installed]
faults: delay
properties: [raft/committed-entries-stay]
edits:
  - file: models/raft/snapshot.ts
    find: |2
        if (holds(state.log, snapshot.index, snapshot.term)) {
    replace: |2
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
