id: S16
title: The overhead of a pod is not counted
suite: scheduler
source: kubernetes concepts, Pod Overhead
violates: [scheduler/scores-are-exact, scheduler/bound-pods-passed-filters, scheduler/filters-are-exact]
faults: none
edits:
  - file: models/machinery/pods.ts
    find: 'add(amounts, amountsOf(pod.spec.overhead ?? {}));'
    replace: ''
