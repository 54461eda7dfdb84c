id: Q50
title: Endpoints that opt out of mirroring still get a slice
suite: network
source: kubernetes pkg/controller/endpointslicemirroring, shouldMirror
violates: [network/mirrored-slices-match-the-view]
faults: none
edits:
  - file: models/controllers/endpoints/mirroring.ts
    find: 'labelOf(endpoints, keys.SKIP_MIRROR_LABEL) !== "true" && '
    replace: ""
