id: FT14
title: "The slices of a service are not updated at all while the node of one of its pods is missing"
suite: network
source: "kubernetes#107927, PR 110639"
violates: [network/idle-slices-are-done]
faults: "a Node object is deleted while a pod of the service is bound to it, and other pods of the service change"
edits:
  - file: models/controllers/endpointslice/reconcile.ts
    find: |2
        const { groups, incomplete } = desiredGroups(turn, service, pods);
    replace: |2
        const { groups, incomplete } = desiredGroups(turn, service, pods);
        if (incomplete) return { create: [], update: [], remove: [], incomplete };
