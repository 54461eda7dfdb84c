id: PN1
title: A container in its crash backoff does not show CrashLoopBackOff
suite: control-plane
source: "kubernetes pkg/kubelet/kubelet_pods.go, convertToAPIContainerStatuses"
violates: [node/reasons-are-true]
faults: none
edits:
  - file: models/kubelet/container-statuses.ts
    find: 'if (isInit && latest?.state === "exited" && latest.exitCode === 0)'
    replace: 'if (latest?.state === "exited")'
