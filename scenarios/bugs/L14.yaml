id: L14
title: An object with one live owner keeps its references to owners that are gone
suite: control-plane
source: kubernetes pkg/controller/garbagecollector, attemptToDeleteItem
violates: [workloads/lifecycle/garbage-goes-at-once]
faults: none
edits:
  - file: models/controllers/garbage-collector/collect.ts
    find: "if (dangling.length === 0 && waiting.length === 0) return"
    replace: "if (waiting.length === 0) return"
