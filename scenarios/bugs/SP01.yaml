id: SP01
title: The limit on the operations of a transaction leaves out its compares
suite: store
source: etcd, v3rpc/key.go, checkTxnRequest
violates: [store/requests-are-validated]
faults: none
edits:
  - file: models/store/validate.ts
    find: "Math.max(compare.length, success.length"
    replace: "Math.max(success.length"
