id: FT33
title: "A range with a negative revision fails as compacted inside a transaction"
suite: store
source: "etcd#13871"
violates: [store/applied-once]
faults: none
edits:
  - file: models/store/txn.ts
    find: "const refusal = rangeRefusal(state, op.revision);"
    replace: "const refusal = op.revision < 0 && op.revision < (state.compactRevision > 0 ? state.compactRevision : -1) ? \"compacted\" : rangeRefusal(state, op.revision);"
