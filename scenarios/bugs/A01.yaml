id: A01
title: A ReplicaSet adopts pods without asking the API whether it still exists
suite: control-plane
source: kubernetes pkg/controller/controller_ref_manager.go, RecheckDeletionTimestamp
violates: [workloads/apps/adoptions-are-justified]
faults: an orphan
edits:
  - file: models/controllers/shared/claim.ts
    find: 'return { owned, left, checked: false, error: "" };'
    replace: 'return { owned, left, checked: true, error: "" };'
