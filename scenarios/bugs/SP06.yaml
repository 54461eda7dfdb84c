id: SP06
title: The time to live of a lease is always its whole TTL
suite: store
source: etcd, rpc.proto, LeaseTimeToLiveResponse
violates: [store/lease-time-to-live]
faults: none
edits:
  - file: models/store/lease-calls.ts
    find: "Math.max(0, clock.expiresAt - turn.now)"
    replace: "grantedTtlUs"
