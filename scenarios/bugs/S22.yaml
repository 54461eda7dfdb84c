id: S22
title: A pod that exceeds a volume limit is not tried again when a volume is detached
suite: scheduler
source: kubernetes pkg/scheduler/framework/plugins/nodevolumelimits/csi.go, EventsToRegister
violates: [scheduler/helpful-events-requeue]
faults: none
edits:
  - file: models/scheduler/hints/storage.ts
    find: 'resource: "volumeAttachment", actions: ["delete"]'
    replace: 'resource: "volumeAttachment", actions: []'
