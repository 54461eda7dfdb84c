id: RP02
title: A transfer is aborted after one heartbeat interval
suite: raft
source: Raft thesis 3.10
violates: [raft/transfer-times-out]
faults: delay
edits:
  - file: models/raft/timers.ts
    find: "fixed(TRANSFER_TIMER, config.electionTimeoutUs)"
    replace: "fixed(TRANSFER_TIMER, config.heartbeatIntervalUs)"
