id: Q25
title: An API server compacts up to the present revision, and leaves watchers no history
suite: control-plane
source: kubernetes apiserver/pkg/storage/etcd3/compact.go, compact; a bug made up for this property
violates: [apiserver/compactions-are-due]
faults: none
edits:
  - file: models/apiserver/storage/compactor.ts
    find: '{ kind: "compact", revision });'
    replace: '{ kind: "compact", revision: response.revision });'
