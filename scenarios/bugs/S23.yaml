id: S23
title: Only plugins that register for taints have their pods tried again when a new node becomes ready
suite: scheduler
source: kubernetes#109437; pkg/scheduler/scheduler.go, buildQueueingHintMap
violates: [scheduler/helpful-events-requeue]
faults: none
edits:
  - file: models/scheduler/hints/index.ts
    find: "return [...interests, ...added];"
    replace: "return interests;"
