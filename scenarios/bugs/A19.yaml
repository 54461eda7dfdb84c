id: A19
title: The update of a DaemonSet does not count the nodes that already have a second pod
suite: control-plane
source: kubernetes pkg/controller/daemon/update.go, rollingUpdate
violates: [workloads/daemonset-update-within-bounds]
faults: none
edits:
  - file: models/controllers/daemonset/plan.ts
    find: 'Math.max(0, surge - surging)'
    replace: 'Math.max(surge, surge - surging)'
