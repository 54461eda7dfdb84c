id: S04
title: A preemption deletes only its first victim
suite: scheduler
source: kubernetes pkg/scheduler/framework/preemption/executor.go, prepareCandidateAsync
violates: [scheduler/victims-go-first]
faults: none
properties: [scheduler/victims-go-first]
edits:
  - file: models/scheduler/preempting.ts
    find: 'victims: victims.slice(1), marked: false'
    replace: 'victims: [], marked: false'
