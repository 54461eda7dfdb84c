id: A20
title: An autoscaler that is limited by its rate scales above its maximum
suite: control-plane
source: kubernetes#53670
violates: [workloads/apps/autoscalers-follow-their-metrics]
faults: none
edits:
  - file: models/controllers/horizontal-pod-autoscaler/limits.ts
    find: 'return maxReplicas > rate ? bound(rate, "ScaleUpLimit")'
    replace: 'return maxReplicas > rate || (behavior === undefined && wanted > rate) ? bound(rate, "ScaleUpLimit")'
