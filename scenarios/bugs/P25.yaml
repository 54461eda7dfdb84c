id: P25
title: A kubelet removes the last dead container as soon as a new one runs
suite: control-plane
source: "kubernetes pkg/kubelet/kuberuntime/kuberuntime_gc.go, MaxPerPodContainer"
violates: [node/dead-containers-are-removed]
faults: exit of a container
edits:
  - file: models/kubelet/stop.ts
    find: ' && one.state !== "running"))'
    replace: '))'
