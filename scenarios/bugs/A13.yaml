id: A13
title: A ReplicaSet does not notice a new orphan that it selects
suite: control-plane
source: kubernetes pkg/controller/replicaset/replica_set.go, addPod and updatePod
violates: [workloads/apps/idle-replicasets-are-done]
faults: an orphan
edits:
  - file: models/controllers/shared/owners.ts
    find: 'for (const owner of ownersMatching(turn, resource, object)) turn.enqueue(keyOf(owner));'
    replace: 'for (const owner of ownersMatching(turn, resource, object)) if (resource !== "replicasets") turn.enqueue(keyOf(owner));'
