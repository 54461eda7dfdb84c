id: S33
title: A pod whose spread constraint honours taints is not tried again when it gets a toleration
suite: scheduler
source: kubernetes#127447
violates: [scheduler/helpful-events-requeue]
faults: none; a waiting pod gets a toleration for the taint of a cordoned node, which then counts as a domain
edits:
  - file: models/scheduler/hints/pods.ts
    find: |2
        { plugin: "PodTopologySpread", resource: "unscheduledPod", actions: ["updateToleration"], hint: toleratesMore },
    replace: ""
