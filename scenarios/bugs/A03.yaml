id: A03
title: A ReplicaSet ignores its burst
suite: control-plane
source: kubernetes pkg/controller/replicaset/replica_set.go, manageReplicas
violates: [workloads/apps/replicaset-changes-are-justified]
faults: none
edits:
  - file: models/controllers/replicaset/sync.ts
    find: 'Math.min(Math.abs(difference), burstReplicas);'
    replace: 'Math.abs(difference);'
