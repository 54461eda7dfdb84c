id: Q07
title: A second deletion cannot shorten the grace period, except to 0
suite: control-plane
source: kubernetes apiserver registry/rest/delete.go, BeforeDelete; a bug made up for this property
violates: [apiserver/deletions-follow-options]
faults: two deletions
edits:
  - file: models/apiserver/rest/deletion.ts
    find: 'if (requested === null || requested >= current) return { kind: "pending" };'
    replace: 'if (requested !== 0) return { kind: "pending" };'
