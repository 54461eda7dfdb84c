id: A31
title: A scaling policy ignores the scale-ups earlier in its period
suite: control-plane
source: kubernetes pkg/controller/podautoscaler/horizontal.go, calculateScaleUpLimitWithScalingRules
violates: [workloads/apps/autoscalers-follow-their-metrics]
faults: none
edits:
  - file: models/controllers/horizontal-pod-autoscaler/limits.ts
    find: 'current - changed(ups) + changed(downs)'
    replace: 'current + changed(downs)'
