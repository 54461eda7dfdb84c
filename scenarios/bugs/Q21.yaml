id: Q21
title: A service gets node ports beyond its quota by an update
suite: control-plane
source: kubernetes pkg/quota/v1/evaluator/core/services.go, Handles; a bug made up for this property
violates: [apiserver/quotas-limit-updates]
faults: none
edits:
  - file: models/apiserver/admission/resource-quota.ts
    find: "(request.resource === \"services\" || request.resource === \"persistentvolumeclaims\")"
    replace: "request.resource === \"persistentvolumeclaims\""
