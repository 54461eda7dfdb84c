id: S06
title: A pod is bound before its claims are
suite: scheduler
source: kubernetes pkg/scheduler/framework/plugins/volumebinding/binder.go, BindPodVolumes
violates: [scheduler/requests-follow-decisions]
faults: none
edits:
  - file: models/scheduler/binding.ts
    find: 'return isPending ? "pending" : "bound";'
    replace: 'return "bound";'
