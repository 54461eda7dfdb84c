id: P16
title: A pod is ready although its sidecar is not
suite: control-plane
source: "kubernetes pkg/kubelet/status/generate.go, GenerateContainersReadyCondition"
violates: [node/pod-statuses-are-true]
faults: none
edits:
  - file: models/kubelet/conditions.ts
    find: '[...sidecars, ...pod.spec.containers],'
    replace: 'pod.spec.containers,'
