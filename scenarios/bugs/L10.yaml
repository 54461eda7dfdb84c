id: L10
title: Pods of a missing node are removed without a quarantine
suite: control-plane
source: kubernetes pkg/controller/podgc, gcOrphaned
violates: [workloads/lifecycle/pod-gc-takes-what-is-due]
faults: none
edits:
  - file: models/controllers/pod-gc/index.ts
    find: "turn.now - since >= turn.config.quarantineUs"
    replace: "turn.now >= since"
