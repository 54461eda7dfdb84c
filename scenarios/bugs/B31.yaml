id: B31
title: A leader waits without end for a snapshot that was lost
suite: store
source: etcd raft, Progress.PendingSnapshot; whoever sends it has to report what became of it
violates: [store/members-converge]
faults: loss, crash
properties: [store/members-converge]
edits:
  - file: models/raft/progress.ts
    find: |
        if (progress.mode === "snapshot") effects.push(note.progressSnapshotLost);
    replace: |
        if (progress.mode === "snapshot") return progress;
