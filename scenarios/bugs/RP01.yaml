id: RP01
title: A leader tells the target of a transfer to campaign before it has the whole log
suite: raft
source: Raft thesis 3.10
violates: [raft/transfer-hands-over]
faults: entries in flight
edits:
  - file: models/raft/transfer.ts
    find: "position < 0 || leader.progress[position]!.matchIndex < lastIndex(state.log)"
    replace: "position < 0"
