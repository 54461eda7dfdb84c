id: G03
title: Quotas count only the kinds that are built into the quota controller
suite: control-plane
source: kubernetes pkg/controller/resourcequota, GetQuotableResources
violates: [apiserver/quota-usage-is-counted]
faults: none
edits:
  - file: models/controllers/resource-quota/index.ts
    find: "discovery?.resources.filter(isQuotable)"
    replace: "discovery?.resources.filter((one) => isQuotable(one) && one.group !== \"example.com\")"
