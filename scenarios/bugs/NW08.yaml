id: NW08
title: The endpoint slice controller does not notice that a pod begins to terminate
suite: network
source: "kubernetes staging/src/k8s.io/endpointslice/util/controller_utils.go, podEndpointsChanged"
violates: [network/idle-slices-are-done]
faults: none; a pod terminates
edits:
  - file: models/controllers/endpointslice/index.ts
    find: |-
      isDeleting(old) !== isDeleting(pod) ||
    replace: ""
