id: G02
title: The garbage collector gets no events of custom resources
suite: control-plane
source: kubernetes pkg/controller/garbagecollector, GetDeletableResources
violates: [workloads/lifecycle/garbage-goes-at-once]
faults: none
edits:
  - file: models/controllers/work.ts
    find: "watching.get(event.resource) ?? observingAll ?? []"
    replace: "watching.get(event.resource) ?? observingAll?.slice(1) ?? []"
