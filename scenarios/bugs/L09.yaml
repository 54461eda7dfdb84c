id: L09
title: A pod that comes to a tainted node is never evicted
suite: control-plane
source: kubernetes pkg/controller/tainteviction, handlePodUpdate
violates: [workloads/lifecycle/tolerations-last-their-time]
faults: none
edits:
  - file: models/controllers/taint-eviction/index.ts
    find: |2
        if (taints !== undefined) processPod(turn, pod, taints);
    replace: ""
