id: AU03
title: A member does not apply the checkpoints of leases
suite: store
source: etcd server/lease/lessor.go, Checkpoint
violates: [store/lease-time-carried-over]
faults: a new leader
edits:
  - file: models/store/leases.ts
    find: '{ id, ttlUs: lease.ttlUs, remainingTtlUs, keys: lease.keys }'
    replace: '{ ...lease }'
