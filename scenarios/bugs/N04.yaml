id: N04
title: A client keeps its lock after its lease has expired
suite: store
source: "etcd#10811; Jepsen, etcd 3.4.3"
violates: [store/lock-exclusive, store/client-lease-is-certain]
faults: partition, pause
edits:
  - file: models/client/lease.ts
    find: lease.holds !== null && turn.now >= lease.validUntil
    replace: lease.holds !== null && turn.now >= Number.MAX_SAFE_INTEGER
  - file: models/client/lock.ts
    find: |2
        if (turn.now >= lease.validUntil) {
    replace: |2
        if (turn.now >= Number.MAX_SAFE_INTEGER) {
