id: P10
title: A pod's deadline counts from its creation, not from its start
suite: control-plane
source: "kubernetes core/v1 PodSpec.activeDeadlineSeconds: relative to StartTime"
violates: [node/stops-have-a-reason]
faults: a pod that waits for its node
edits:
  - file: models/kubelet/sync.ts
    find: 'if (turn.wall - wallOf(worker.startTime) <'
    replace: 'if (turn.wall - wallOf(worker.pod.metadata.creationTimestamp!) <'
