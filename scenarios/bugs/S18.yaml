id: S18
title: The cache of the scheduler ignores changes of bound pods
suite: scheduler
source: kubernetes pkg/scheduler/backend/cache/cache.go, UpdatePod
violates: [scheduler/cache-is-what-is-bound]
faults: none
edits:
  - file: models/scheduler/cache.ts
    find: 'if (info === known.info && !known.assumed) return cache;'
    replace: 'if (!known.assumed) return cache;'
