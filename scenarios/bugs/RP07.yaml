id: RP07
title: Members ignore the election that a transfer has caused
suite: raft
source: Raft thesis 4.2.3
violates: [raft/votes-are-answered]
faults: none
edits:
  - file: models/raft/vote.ts
    find: "  if (message.transfer) return false;\n"
    replace: ""
