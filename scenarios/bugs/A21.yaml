id: A21
title: An autoscaler scales up during a surge although the usage is below its target
suite: control-plane
source: kubernetes#84142, fixed by kubernetes PR 85027
violates: [workloads/apps/autoscalers-follow-their-metrics]
faults: none
edits:
  - file: models/controllers/horizontal-pod-autoscaler/metrics.ts
    find: "return result((ratio < 1 && replicas > current) || (ratio > 1 && replicas < current) ? current : replicas);"
    replace: "return result(replicas);"
