id: P24
title: A restart is counted twice
suite: control-plane
source: "kubernetes pkg/kubelet/kuberuntime/kuberuntime_container.go, startContainer"
violates: [node/attempts-are-counted]
faults: exit of a container
edits:
  - file: models/kubelet/start.ts
    find: 'Math.max(latest.attempt, reportedCount) + 1;'
    replace: 'Math.max(latest.attempt, reportedCount + 1) + 1;'
