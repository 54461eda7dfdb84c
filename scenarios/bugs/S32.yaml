id: S32
title: A binding fails while the provisioner works on its claim
suite: scheduler
source: kubernetes pkg/scheduler/framework/plugins/volumebinding/binder.go, checkBindings
violates: [scheduler/bindings-fail-for-a-reason]
faults: none
edits:
  - file: models/scheduler/binding.ts
    find: 'SELECTED_NODE) !== node.metadata.name'
    replace: 'SELECTED_NODE) === node.metadata.name'
