id: SP05
title: A TTL below the minimum is granted
suite: store
source: etcd, lessor.Grant
violates: [store/lease-ttl-granted]
faults: none
edits:
  - file: models/store/calls.ts
    find: "Math.max(request.ttlUs, config.leaseTtlMinUs)"
    replace: "request.ttlUs"
