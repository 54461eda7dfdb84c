id: RP06
title: A leader acts on answers to the appends of an earlier term
suite: raft
source: Raft paper 5.1
violates: [raft/terms-are-respected]
faults: delay
edits:
  - file: models/raft/step.ts
    find: "    case \"requestPreVoteReply\":\n      return handle("
    replace: "    case \"requestPreVoteReply\":\n    case \"appendEntriesReply\":\n      return handle("
