id: R06-wait
title: A read index is taken before the leader has committed an entry of its term, as the store sees it
suite: store
source: etcd#12680
violates: [store/reads-wait-for-commit]
faults: leader change
properties: [store/reads-wait-for-commit]
edits:
  - file: models/raft/read.ts
    find: |2
        if (!committedInCurrentTerm(state)) {
          effects.push(note.readWaitsForCommit);
    replace: |2
        if (commitIndex < 0) {
          effects.push(note.readWaitsForCommit);
