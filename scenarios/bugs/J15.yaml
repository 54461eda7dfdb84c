id: J15
title: A pod that is not ready is evicted whatever the policy of its budget
suite: control-plane
source: kubernetes pkg/registry/core/pod/storage/eviction.go, Create
violates: [workloads/batch/evictions-ask-the-budget]
faults: a drained node
edits:
  - file: models/apiserver/rest/eviction.ts
    find: 'if (!isPodReady(pod) && allowsUnhealthy(budget)) {'
    replace: 'if (!isPodReady(pod)) {'
