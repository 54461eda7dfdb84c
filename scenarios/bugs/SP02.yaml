id: SP02
title: A serializable read waits for a quorum
suite: store
source: etcd, rpc.proto, RangeRequest.serializable
violates: [store/calls-are-routed]
faults: none
edits:
  - file: models/store/calls.ts
    find: "if (request.serializable) answerNow"
    replace: "if (request.serializable && request.limit < 0) answerNow"
