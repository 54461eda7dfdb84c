id: L04
title: A change of a node's taints overwrites those that others have set meanwhile
suite: control-plane
source: kubernetes pkg/controller/controller_utils.go, PatchNodeTaints
violates: [workloads/lifecycle/taints-follow-conditions]
faults: none
edits:
  - file: models/controllers/node-lifecycle/taints.ts
    find: |2
          metadata: { resourceVersion: node.metadata.resourceVersion ?? "" },
    replace: ""
