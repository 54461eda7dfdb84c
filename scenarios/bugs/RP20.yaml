id: RP20
title: A leader reads by its lease after it has told another member to campaign
suite: raft
source: Raft thesis 6.4.1
violates: [raft/lease-reads-in-time]
faults: transfer
edits:
  - file: models/raft/read.ts
    find: "if (leader.leaseForfeited) {"
    replace: "if (leader.leaseForfeited && leader.leadTransferee === null) {"
