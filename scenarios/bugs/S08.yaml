id: S08
title: The condition of a pod is written only when its nomination changes
suite: scheduler
source: kubernetes pkg/scheduler/schedule_one.go, updatePod
violates: [scheduler/statuses-say-why]
faults: none
edits:
  - file: models/scheduler/reporting.ts
    find: 'conditions === null && !isRenominated'
    replace: '!isRenominated'
