id: G07
title: A container starts although the key of a variable is missing
suite: control-plane
source: kubernetes pkg/kubelet/kubelet_pods.go, makeEnvironmentVariables
violates: [node/pods-wait-for-their-secrets]
faults: none
edits:
  - file: models/kubelet/references.ts
    find: "key === undefined ? items.map((item) => item.key) : [key];"
    replace: "key === undefined ? items.map((item) => item.key) : [];"
