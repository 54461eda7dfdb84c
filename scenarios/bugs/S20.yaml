id: S20
title: A preemptor is not tried again when its preemption has failed
suite: scheduler
source: kubernetes pkg/scheduler/framework/preemption/executor.go, prepareCandidateAsync
violates: [scheduler/waits-end]
faults: a request that fails
edits:
  - file: models/scheduler/preempting.ts
    find: 'endPreemption(turn, { ...preemption, failed: true });'
    replace: 'endPreemption(turn, preemption);'
