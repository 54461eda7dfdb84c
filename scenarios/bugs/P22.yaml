id: P22
title: A kubelet does not correct a pod's status that another has changed
suite: control-plane
source: "kubernetes pkg/kubelet/status/status_manager.go, needsReconcile"
violates: [node/statuses-reach-the-api, workloads/replicasets-converge, node/status-writes-are-due]
faults: a node that is cut off for a while
edits:
  - file: models/kubelet/reports.ts
    find: 'if (known.reported === known.version && !isSameInApi(worker.pod.status, known.status)) checkLater(turn, worker.uid);'
    replace: 'if (known.reported > known.version) checkLater(turn, worker.uid);'
