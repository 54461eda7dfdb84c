id: A04
title: A ReplicaSet scales down without regard to the deletion cost
suite: control-plane
source: kubernetes pkg/controller/controller_utils.go, ActivePodsWithRanks
violates: [workloads/apps/scale-down-order]
faults: none
edits:
  - file: models/controllers/replicaset/deletion-order.ts
    find: 'cost: costOf(pod),'
    replace: 'cost: 0 * costOf(pod),'
