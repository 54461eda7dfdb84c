id: Q05
title: An old object in the cache is enough to refuse a write
suite: control-plane
source: kubernetes apiserver storage/etcd3/store.go, GuaranteedUpdate, origStateIsCurrent; a bug made up for this property
violates: [apiserver/conflicts-are-due]
faults: stale API server
edits:
  - file: models/apiserver/rest/write.ts
    find: 'if (!fromCache) return withoutWrite(change, outcome.response);'
    replace: 'if (!fromCache || outcome.response.kind === "status") return withoutWrite(change, outcome.response);'
