id: N05
title: A client counts its lease from when the answer arrived, and not from when it asked
suite: store
source: client/v3 lease.go recvKeepAlive; Jepsen, etcd 3.4.3
violates: [store/lock-exclusive, store/client-lease-is-certain]
faults: slow network
edits:
  - file: models/client/lease.ts
    find: certainUntil(turn.state.config, lease.renewal!.sentAt, ttlUs)
    replace: certainUntil(turn.state.config, turn.now, ttlUs)
  - file: models/client/lease.ts
    find: certainUntil(config, session.attempt!.sentAt, ttlUs)
    replace: certainUntil(config, turn.now, ttlUs)
