id: A11
title: The status of a StatefulSet counts terminating pods as current and updated
suite: control-plane
source: kubernetes pkg/controller/statefulset/stateful_set_control.go, computeReplicaStatus
violates: [workloads/apps/statuses-match-the-view, workloads/apps/idle-statefulsets-are-done]
faults: none
edits:
  - file: models/controllers/statefulset/status.ts
    find: 'const isLive = (pod: Pod): boolean => !isDeleting(pod);'
    replace: 'const isLive = (pod: Pod): boolean => !isDeleting(pod) || isRunning(pod);'
