id: Q18
title: A later page of a list is read at the latest revision
suite: control-plane
source: kubernetes apiserver storage/etcd3/store.go, GetList; a bug made up for this property
violates: [apiserver/reads-are-fresh-and-complete]
faults: a write between two pages
edits:
  - file: models/apiserver/rest/read.ts
    find: "token !== null ? token.revision : isExact"
    replace: "token !== null ? 0 : isExact"
