id: S19
title: A pod whose claims are bound waits for the timeout of its binding
suite: scheduler
source: kubernetes pkg/scheduler/framework/plugins/volumebinding/binder.go, BindPodVolumes
violates: [scheduler/waits-end]
faults: none
edits:
  - file: models/scheduler/scheduler.ts
    find: 'resource !== "pods")) checkWaiting(turn);'
    replace: 'resource === "nodes")) checkWaiting(turn);'
