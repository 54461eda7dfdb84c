id: AD08
title: A user without all permissions may give a role an aggregation rule
suite: control-plane
source: kubernetes pkg/registry/rbac/clusterrole/policybased, hasAggregationRule
violates: [apiserver/admission/permissions-do-not-escalate]
faults: none
edits:
  - file: models/apiserver/admission/permissions.ts
    find: "[object, old].some("
    replace: "[old].some("
