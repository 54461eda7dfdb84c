id: P19
title: A kubelet evicts critical pods
suite: control-plane
source: "kubernetes pkg/kubelet/eviction/eviction_manager.go, evictPod"
violates: [node/evictions-are-due]
faults: memory pressure
edits:
  - file: models/kubelet/eviction.ts
    find: ' && !isCritical(worker.pod))'
    replace: ')'
