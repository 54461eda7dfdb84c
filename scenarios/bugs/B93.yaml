id: B93
title: Endpoints that are not ready are marked as ready in a slice
suite: network
source: kubernetes staging/src/k8s.io/endpointslice/utils.go, podToEndpoint
violates: [network/ready-endpoints-are-ready-pods]
faults: none
properties: [network/ready-endpoints-are-ready-pods]
edits:
  - file: models/controllers/endpointslice/endpoints.ts
    find: |2
        const ready = service.spec.publishNotReadyAddresses === true || (serving && !terminating);
    replace: |2
        const ready = service.spec.publishNotReadyAddresses === true || !terminating;
