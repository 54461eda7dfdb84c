id: S02
title: A preemptor looks for more victims while its last ones are terminating
suite: scheduler
source: kubernetes pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go, PodEligibleToPreemptOthers
violates: [scheduler/preempts-when-allowed]
faults: interleaving
edits:
  - file: models/scheduler/framework/preemption.ts
    find: 'return leaving === true ? "not eligible due to a terminating pod on the nominated node." : null;'
    replace: 'return null;'
