id: FT24
title: "An eviction without delete options deletes its pod without a grace period"
suite: control-plane
source: "kubernetes PR 72730 (issue 72717)"
violates: [apiserver/deletions-follow-options]
faults: "none; a client evicts a pod on a node without `deleteOptions`"
edits:
  - file: models/apiserver/rest/eviction.ts
    find: ".deleteOptions ?? {};"
    replace: ".deleteOptions ?? { gracePeriodSeconds: 0 };"
