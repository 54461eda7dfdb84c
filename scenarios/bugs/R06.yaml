id: R06
title: A read index is taken before the leader has committed an entry of its term
suite: raft
source: etcd#12680
violates: [raft/linearizable-reads, raft/lease-reads-in-time, raft/reads-wait-for-commit]
faults: leader change
edits:
  - file: models/raft/read.ts
    find: |2
        if (!committedInCurrentTerm(state)) {
          effects.push(note.readWaitsForCommit);
    replace: |2
        if (commitIndex < 0) {
          effects.push(note.readWaitsForCommit);
