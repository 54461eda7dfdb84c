id: A02
title: A pod below the partition comes back with the new revision
suite: control-plane
source: kubernetes pkg/controller/statefulset/stateful_set_utils.go, newVersionedStatefulSetPod
violates: [workloads/apps/pods-match-their-template]
faults: a deleted pod
edits:
  - file: models/controllers/statefulset/plan.ts
    find: 'return ordinal < startOf(set) + partitionOf(set);'
    replace: 'return ordinal < startOf(set);'
