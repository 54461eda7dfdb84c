id: SP18
title: An expired lease is renewed until its revocation is applied
suite: store
source: etcd, lessor.Renew
violates: [store/lease-countdown]
faults: none
edits:
  - file: models/store/lease-calls.ts
    find: "  if (hasExpired(turn, leaseId)) {"
    replace: "  if (hasExpired(turn, leaseId) && leaseId < 0) {"
