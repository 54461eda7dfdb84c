id: R13
title: Restoring a snapshot drops the joint half of its configuration
suite: raft
source: raft e515a67
violates: [raft/configuration-in-force]
faults: crash
edits:
  - file: models/raft/snapshot.ts
    find: |2
          configurations: [{ index: snapshot.index, configuration: snapshot.configuration }],
    replace: |2
          configurations: [{ index: snapshot.index, configuration: { ...snapshot.configuration, votersOutgoing: [] } }],
