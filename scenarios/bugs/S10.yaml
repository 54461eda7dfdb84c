id: S10
title: The queue ignores priorities
suite: scheduler
source: kubernetes pkg/scheduler/framework/plugins/queuesort/priority_sort.go, Less
violates: [scheduler/queue-is-in-order]
faults: none
edits:
  - file: models/scheduler/queue/places.ts
    find: '${padded(4_000_000_000 - priority)} ${padded(since)}'
    replace: '${padded(since)}'
