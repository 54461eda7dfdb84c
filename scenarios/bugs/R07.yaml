id: R07
title: A delayed heartbeat reply confirms reads that came after its heartbeat
suite: raft
source: etcd-io/raft#397
violates: [raft/reads-are-confirmed, raft/linearizable-reads, raft/lease-reads-in-time]
faults: delay, duplicates
edits:
  - file: models/raft/replication-leader.ts
    find: |2
        const heard = heardFrom(before, message.round);
    replace: |2
        const heard = heardFrom(before, leader.round);
