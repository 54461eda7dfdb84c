id: S31
title: An update of a node drops the pods whose binding the informer has yet to show
suite: scheduler
source: kubernetes pkg/scheduler/backend/cache/cache.go, UpdateNode and FinishBinding
violates: [scheduler/cache-is-what-is-bound]
faults: delayed watch
edits:
  - file: models/scheduler/cache.ts
    find: 'return withNode(cache, name, node, podsOn(cache, name));'
    replace: 'return withNode(cache, name, node, podsOn(cache, name).filter(({ id }) => !mapGet(cache.pods, id)?.bindingFinished));'
