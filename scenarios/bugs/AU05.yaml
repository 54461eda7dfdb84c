id: AU05
title: A restarted kubelet gives its pods a new start time
suite: control-plane
source: kubernetes pkg/kubelet/status/status_manager.go, updateStatusInternal
violates: [node/pod-statuses-are-true]
faults: a restart of a kubelet
edits:
  - file: models/kubelet/workers.ts
    find: 'startTime: pod.status?.startTime ?? timeOf(turn.wall),'
    replace: 'startTime: timeOf(turn.wall),'
