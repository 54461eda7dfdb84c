id: G10
title: A kubelet admits a pod whose host port is taken
suite: control-plane
source: kubernetes pkg/kubelet/lifecycle/predicate.go, generalFilter
violates: [node/host-ports-are-exclusive]
faults: none
edits:
  - file: models/kubelet/admission.ts
    find: "if (wanted.length === 0) return false;"
    replace: "if (wanted.length <= 1) return false;"
