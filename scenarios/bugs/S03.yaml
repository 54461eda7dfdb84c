id: S03
title: Preemption ignores disruption budgets
suite: scheduler
source: kubernetes pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go, filterPodsWithPDBViolation
violates: [scheduler/victims-are-needed]
faults: none
edits:
  - file: models/scheduler/framework/preemption.ts
    find: 'if (allowed[i]! < 0) isViolated = true;'
    replace: ''
