id: SP15
title: A client stops renewing its lease after one renewal without an answer
suite: store
source: etcd, clientv3, Lease.KeepAlive
violates: [store/client-keeps-leases]
faults: partition
edits:
  - file: models/client/lease.ts
    find: "if (turn.now >= lease.keepUntil) {"
    replace: "if (turn.now >= lease.keepUntil || unanswered) {"
