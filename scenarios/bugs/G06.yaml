id: G06
title: A mirrored slice has addresses that are not ready as ready
suite: control-plane
source: kubernetes pkg/controller/endpointslicemirroring, reconcile
violates: [workloads/endpoints-are-mirrored]
properties: [workloads/endpoints-are-mirrored]
faults: none
edits:
  - file: models/controllers/endpoints/mirroring.ts
    find: "endpointOf(address, false)"
    replace: "endpointOf(address, true)"
