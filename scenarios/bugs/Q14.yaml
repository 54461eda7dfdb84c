id: Q14
title: The quota controller counts objects outside the scope of a quota
suite: control-plane
source: kubernetes apiserver pkg/quota/v1/generic/evaluator.go, CalculateUsageStats; a bug made up for this property
violates: [apiserver/quota-usage-is-counted]
faults: a quota with a scope
edits:
  - file: models/controllers/resource-quota/index.ts
    find: 'if (!isInScope(quota, resource, object)) continue;'
    replace: 'if (!isInScope(quota, resource, object) && resource !== "pods") continue;'
