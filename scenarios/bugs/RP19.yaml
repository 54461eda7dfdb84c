id: RP19
title: A lease allows for no drift of clocks
suite: raft
source: Raft thesis 6.4.1
violates: [raft/lease-reads-in-time]
faults: partition
edits:
  - file: models/raft/read.ts
    find: "Math.floor(electionTimeoutUs / clockDriftBound)"
    replace: "Math.floor(electionTimeoutUs * clockDriftBound)"
