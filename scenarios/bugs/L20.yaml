id: L20
title: A deleted claim stays after its last pod is gone
suite: control-plane
source: kubernetes pkg/controller/volume/pvcprotection, podAddedDeletedUpdated
violates: [workloads/lifecycle/volumes-are-reclaimed-by-policy]
faults: none
edits:
  - file: models/controllers/volume-binding/index.ts
    find: |2
        if (isDeleting(claim)) turn.enqueue(`protect-claim:${claimKey}`);
    replace: ""
