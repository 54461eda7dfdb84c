id: P01
title: A main container starts before the startup probe of its sidecar has passed
suite: control-plane
source: "kubernetes concepts, Sidecar Containers"
violates: [node/containers-start-in-order]
faults: none
edits:
  - file: models/kubelet/actions.ts
    find: 'return { kind: waits ? "wait" : "done" };'
    replace: 'return { kind: "done" };'
