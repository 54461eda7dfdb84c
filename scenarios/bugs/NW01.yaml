id: NW01
title: Under traffic policy Local, terminating endpoints get new clients although the node has ready ones
suite: network
source: "kubernetes pkg/proxy/topology.go, CategorizeEndpoints; KEP-1669"
violates: [network/rules-match-the-view]
faults: none; a pod terminates
edits:
  - file: models/proxy/endpoints.ts
    find: |-
      const ready = targets((info) => info.isLocal && info.ready);
    replace: |-
      const ready = targets((info) => info.isLocal && (info.ready || isServingTerminating(info)));
