id: L06
title: Pods are evicted in a small zone in which most nodes are lost
suite: control-plane
source: kubernetes concepts, Nodes, Rate limits on eviction
violates: [workloads/lifecycle/eviction-taints-follow-readiness]
faults: several nodes are lost
edits:
  - file: models/controllers/node-lifecycle/zones.ts
    find: "secondaryEvictionIntervalUs : 0;"
    replace: "secondaryEvictionIntervalUs : evictionIntervalUs;"
