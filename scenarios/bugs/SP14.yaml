id: SP14
title: A client makes one attempt more than it may
suite: store
source: etcd, clientv3, retry_interceptor.go, withMax
violates: [store/client-retries]
faults: no leader
edits:
  - file: models/client/session.ts
    find: "work.attempts >= turn.state.config.attemptsMax"
    replace: "work.attempts > turn.state.config.attemptsMax"
