id: S12
title: The backoff of a pod grows beyond its maximum
suite: scheduler
source: kubernetes pkg/scheduler/backend/queue/backoff_queue.go, calculateBackoffDuration
violates: [scheduler/retries-are-on-time]
faults: none
edits:
  - file: models/scheduler/queue/places.ts
    find: 'Math.min(config.podMaxBackoffUs, config'
    replace: 'Math.min(2 * config.podMaxBackoffUs, config'
