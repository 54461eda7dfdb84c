id: A16
title: The update of a DaemonSet rounds a percentage of maxUnavailable down
suite: control-plane
source: kubernetes pkg/controller/daemon/util/daemonset_util.go, UnavailableCount
violates: [workloads/apps/idle-daemonsets-are-done]
faults: none
edits:
  - file: models/controllers/daemonset/plan.ts
    find: 'maxUnavailable ?? 1, wanted, true);'
    replace: 'maxUnavailable ?? 1, wanted, false);'
