id: A32
title: An autoscaler whose status has not changed is not synced again
suite: control-plane
source: kubernetes pkg/controller/podautoscaler/horizontal.go, processNextWorkItem
violates: [workloads/apps/autoscalers-sync-periodically]
faults: none
edits:
  - file: models/controllers/horizontal-pod-autoscaler/index.ts
    find: 'autoscaler.status)) return { kind: "after", us: turn.config.syncUs };'
    replace: 'autoscaler.status)) return DONE;'
