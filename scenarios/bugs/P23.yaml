id: P23
title: A kubelet does not count the extended resources of its other pods
suite: control-plane
source: "kubernetes pkg/kubelet/lifecycle/predicate.go, generalFilter"
violates: [node/admitted-pods-fit]
faults: none
edits:
  - file: models/kubelet/admission.ts
    find: 'const used = active.reduce('
    replace: 'const used = known.includes(resource) ? 0 : active.reduce('
