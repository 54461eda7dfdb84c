id: L24
title: When a pod comes to a healthy node, the other pods there are marked as not ready
suite: control-plane
source: kubernetes pkg/controller/nodelifecycle, processPod
violates: [workloads/lifecycle/pod-readiness-follows-nodes]
faults: none
edits:
  - file: models/controllers/node-lifecycle/pods.ts
    find: 'return ready !== null && ready !== "True";'
    replace: "return ready !== null;"
