id: L12
title: A foreground deletion does not wait for dependents that are already being deleted
suite: control-plane
source: kubernetes concepts, Garbage Collection, Foreground cascading deletion
violates: [workloads/lifecycle/collection-follows-policy]
faults: none
edits:
  - file: models/controllers/garbage-collector/graph.ts
    find: |2
        return dependentsOf(graph, owner).filter((dependent) =>
    replace: |2
        return dependentsOf(graph, owner).filter((dependent) => !dependent.beingDeleted &&
