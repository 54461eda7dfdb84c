id: Q13
title: Only the first of two quotas is charged
suite: control-plane
source: kubernetes apiserver pkg/admission/plugin/resourcequota/controller.go, checkQuotas; a bug made up for this property
violates: [apiserver/quotas-are-charged, apiserver/quotas-hold]
faults: two quotas
properties: [apiserver/quotas-are-charged]
edits:
  - file: models/apiserver/rest/handler.ts
    find: 'if (next.left.length > 0) return chargeNext'
    replace: 'if (next.left.length > 1) return chargeNext'
