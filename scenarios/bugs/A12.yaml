id: A12
title: An autoscaler scales down without waiting for its stabilization window
suite: control-plane
source: kubernetes pkg/controller/podautoscaler/horizontal.go, stabilizeRecommendation
violates: [workloads/apps/autoscalers-follow-their-metrics]
faults: none
edits:
  - file: models/controllers/horizontal-pod-autoscaler/limits.ts
    find: 'const most = Math.max(wanted, ...since(downUs));'
    replace: 'const most = Math.max(wanted, ...since(upUs));'
