id: R06-store
title: A read index is taken before the leader has committed an entry of its term, as clients see it
suite: store
source: etcd#12680
violates: [store/linearizable-history, store/reads-wait-for-commit]
faults: leader change
edits:
  - file: models/raft/read.ts
    find: |2
        if (!committedInCurrentTerm(state)) {
          effects.push(note.readWaitsForCommit);
    replace: |2
        if (commitIndex < 0) {
          effects.push(note.readWaitsForCommit);
properties: [store/linearizable-history]
