id: L13
title: A foreground deletion does not pass on to dependents that have their own
suite: control-plane
source: kubernetes pkg/controller/garbagecollector, attemptToDeleteItem
violates: [workloads/lifecycle/collection-follows-policy]
faults: none
edits:
  - file: models/controllers/garbage-collector/collect.ts
    find: "deleteItem(node, latest, \"Foreground\")"
    replace: "deleteItem(node, latest, \"Background\")"
