id: Q16
title: The quota controller never counts again, so that the charge for a failed create stays
suite: control-plane
source: kubernetes pkg/controller/resourcequota/resource_quota_controller.go, enqueueAll; a bug made up for this property
violates: [apiserver/quota-usage-converges]
faults: a create that fails after its charge
edits:
  - file: models/controllers/resource-quota/index.ts
    find: 'return isSuccess(response) ? { kind: "after", us: turn.config.resyncUs } : retry'
    replace: 'return isSuccess(response) ? DONE : retry'
  - file: models/controllers/resource-quota/index.ts
    find: 'return { kind: "after", us: turn.config.resyncUs };'
    replace: 'return DONE;'
