id: kubernetes-77988
title: A finalizer that is added during a deletion does not keep the object
reference: kubernetes#77988, open; its fix, PR 129768, was reverted
affects: Kubernetes 1.36.3
evidence: reproduced
suites: [control-plane, scheduler, network]
properties: [apiserver/finalizers-hold, apiserver/deletions-follow-options, workloads/orphans-are-kept, workloads/gc-spares-live-owners]
scenario: scenarios/control-plane/finalizer-added-during-a-deletion.yaml
# registry/store.go, Delete, checks the finalizers before the removal, but not again when it removes the object.
edits:
  - file: models/apiserver/rest/write.ts
    find: |2
        return isAnother ? change : { kind: "remove", uid };
    replace: |2
        return change;
  # A second deletion can add a finalizer between the write that marks an object and its removal.
  - file: models/apiserver/rest/deletion.ts
    find: "existing.metadata.uid !== uid)"
    replace: "existing.metadata.uid !== uid || (existing.metadata.finalizers ?? []).length > 0)"
