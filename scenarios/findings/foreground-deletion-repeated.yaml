id: foreground-deletion-repeated
title: An object stays for ever if it is deleted in the foreground a second time while the collector's watch is broken
reference: unreported; kubernetes#77081 was the same for a deletion that the collector sees
affects: Kubernetes 1.34.3 to 1.36.3
evidence: reproduced
suites: [control-plane, scheduler, network]
properties: [workloads/lifecycle/garbage-goes-at-once, workloads/deleted-objects-go]
scenario: scenarios/control-plane/foreground-deletion-repeated.yaml
# processTransitions acts only if the old object lacks the finalizer. After a new list, both objects may have it.
edits:
  - file: models/controllers/garbage-collector/builder.ts
    find: |2
        if (!deletionStartsWith(old, object, FOREGROUND)) return;
    replace: |2
        if (!deletionStartsWith(old, object, FOREGROUND)) {
          if (isDeleting(object) && hasFinalizer(object, ORPHAN)) attemptToOrphan(turn, node);
          else if (node.deletingDependents && hasFinalizer(object, FOREGROUND)) attemptToDelete(turn, node);
          return;
        }
