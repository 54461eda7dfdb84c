id: RP18
title: A follower passes reads on although forwardReads is off
suite: raft
source: Raft thesis 6.4
violates: [raft/reads-are-forwarded]
faults: none
edits:
  - file: models/raft/read.ts
    find: "if (!config.forwardReads || leaderId === null) {"
    replace: "if (leaderId === null) {"
