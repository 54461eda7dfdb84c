id: SP07
title: A renewal of one lease extends all others
suite: store
source: etcd, lessor.Renew
violates: [store/lease-countdown]
faults: none
edits:
  - file: models/store/lessor.ts
    find: "newClock(turn, lease.id, remainingOf(lease)) : clock,"
    replace: "newClock(turn, lease.id, remainingOf(lease)) : { ...clock, expiresAt: clock.expiresAt + 1000 },"
