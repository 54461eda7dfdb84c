id: A09
title: The backoff of a DaemonSet for failed pods does not grow
suite: control-plane
source: kubernetes pkg/controller/daemon/daemon_controller.go, podsShouldBeOnNode
violates: [workloads/apps/failed-daemons-back-off]
faults: a node that refuses pods
edits:
  - file: models/controllers/daemonset/plan.ts
    find: 'Math.min(2 * backoff.us, failedPodsBackoffMaxUs)'
    replace: 'Math.min(backoff.us, failedPodsBackoffMaxUs)'
