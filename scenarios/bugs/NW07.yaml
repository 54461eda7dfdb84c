id: NW07
title: A terminating pod that is still ready is written as not serving
suite: network
source: "kubernetes staging/src/k8s.io/endpointslice/utils.go, podToEndpoint; KEP-1672"
violates: [network/slice-writes-match-the-view]
faults: none; a pod terminates
edits:
  - file: models/controllers/endpointslice/endpoints.ts
    find: |-
      const serving = isPodReady(pod);
    replace: |-
      const serving = isPodReady(pod) && !isDeleting(pod);
