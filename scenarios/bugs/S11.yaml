id: S11
title: A pod is tried when one of its scheduling gates is left
suite: scheduler
source: kubernetes concepts, Pod Scheduling Readiness
violates: [scheduler/queue-is-in-order]
faults: none
edits:
  - file: models/scheduler/queue/entry.ts
    find: '(pod.spec.schedulingGates ?? []).length === 0'
    replace: '(pod.spec.schedulingGates ?? []).length <= 1'
