id: L03
title: The pods of a node that reports that it is not ready stay ready
suite: control-plane
source: kubernetes pkg/controller/nodelifecycle, monitorNodeHealth
violates: [workloads/lifecycle/pod-readiness-follows-nodes]
faults: a runtime is down
edits:
  - file: models/controllers/node-lifecycle/monitor.ts
    find: "known !== null && known.ready !== ready"
    replace: "known !== null && known.ready === null"
