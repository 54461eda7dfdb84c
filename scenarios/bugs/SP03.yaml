id: SP03
title: A call times out after the interval of read retries
suite: store
source: etcd, ServerConfig.ReqTimeout
violates: [store/calls-time-out]
faults: partition
edits:
  - file: models/store/calls.ts
    find: "turn.now + config.requestTimeoutUs"
    replace: "turn.now + config.readRetryIntervalUs"
