id: Q15
title: A pod that ends does not release its quota before the next recount
suite: control-plane
source: kubernetes pkg/quota/v1/install/update_filter.go, DefaultUpdateFilter; a bug made up for this property
violates: [apiserver/quota-usage-is-counted]
faults: a pod that ends
edits:
  - file: models/controllers/resource-quota/index.ts
    find: 'if (type === "added" || type === "resync") return;'
    replace: 'if (type !== "deleted") return;'
