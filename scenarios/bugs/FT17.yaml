id: FT17
title: "A leader steps down because a member that was just added has not answered yet"
suite: raft
source: "etcd PR 7830"
violates: [raft/check-quorum]
faults: "with checkQuorum, a voter that is needed for the quorum is added shortly before a quorum check"
edits:
  - file: models/raft/progress.ts
    find: |2
          list.push(known.find((progress) => progress.id === id) ?? newProgress(id, lastLogIndex, true));
    replace: |2
          list.push(known.find((progress) => progress.id === id) ?? newProgress(id, lastLogIndex, false));
