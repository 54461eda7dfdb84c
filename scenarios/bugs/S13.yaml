id: S13
title: The queue does not wake up when a backoff ends
suite: scheduler
source: kubernetes pkg/scheduler/backend/queue/scheduling_queue.go, flushBackoffQCompleted
violates: [scheduler/retries-are-on-time]
faults: none
edits:
  - file: models/scheduler/queue/queue.ts
    find: 'Math.min(backoffDue, flushDue(turn, unschedulable))'
    replace: 'flushDue(turn, unschedulable)'
