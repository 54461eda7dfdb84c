id: S01
title: A pod with the preemptionPolicy Never preempts others
suite: scheduler
source: kubernetes pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go, PodEligibleToPreemptOthers
violates: [scheduler/preempts-when-allowed]
faults: none
edits:
  - file: models/scheduler/framework/preemption.ts
    find: 'if (pod.pod.spec.preemptionPolicy === "Never") return "not eligible due to preemptionPolicy=Never.";'
    replace: ''
