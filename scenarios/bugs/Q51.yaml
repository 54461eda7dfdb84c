id: Q51
title: Endpoints keep a pod that is being deleted
suite: network
source: kubernetes pkg/controller/endpoint/endpoints_controller.go, syncService
violates: [network/endpoints-match-the-view]
faults: none
edits:
  - file: models/controllers/endpoints/subsets.ts
    find: " || (isDeleting(pod) && !publishNotReadyAddresses)"
    replace: ""
