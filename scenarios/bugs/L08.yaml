id: L08
title: A pod is evicted after half of its tolerationSeconds
suite: control-plane
source: kubernetes core/v1, Toleration.TolerationSeconds
violates: [workloads/lifecycle/tolerations-last-their-time]
faults: none
edits:
  - file: models/controllers/taint-eviction/index.ts
    find: "turn.now + seconds * 1_000_000"
    replace: "turn.now + seconds * 500_000"
