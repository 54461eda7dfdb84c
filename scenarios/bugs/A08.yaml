id: A08
title: A DaemonSet deletes its pod from a node that gets a NoSchedule taint
suite: control-plane
source: kubernetes pkg/controller/daemon/daemon_controller.go, NodeShouldRunDaemonPod
violates: [workloads/apps/daemonset-changes-are-justified]
faults: a taint
edits:
  - file: models/controllers/daemonset/plan.ts
    find: 'if (!shouldContinue) {'
    replace: 'if (!shouldContinue || !shouldRun) {'
