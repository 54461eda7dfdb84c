id: L11
title: The newest finished pods are collected instead of the oldest
suite: control-plane
source: kubernetes pkg/controller/podgc, byEvictionAndCreationTimestamp
violates: [workloads/lifecycle/pod-gc-takes-what-is-due]
faults: none
edits:
  - file: models/controllers/pod-gc/index.ts
    find: "created(one) < created(two) ? -1 : 1"
    replace: "created(one) < created(two) ? 1 : -1"
