id: cycle-with-an-unobserved-reference
title: The garbage collector fails to break a cycle of owners if its watch has not shown one of the references yet
reference: unreported
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: stuck
consequence: The collector deletes an object in the foreground while it still blocks its owner, so the two wait for each other and keep their finalizers.
preconditions: Objects own each other with blockOwnerDeletion, and one is in foreground deletion while the collector's watch of the other lags.
suites: [control-plane, scheduler, network]
properties: [workloads/lifecycle/collection-follows-policy]
scenario: scenarios/control-plane/cycle-with-an-unobserved-reference.yaml
# attemptToDeleteItem decides on the references that it has read from the API, but unblocks those in its graph.
# The resulting state is that of foreground-deletion-of-a-cycle. The fix unblocks the references that were read.
edits:
  - file: models/controllers/garbage-collector/collect.ts
    find: "blockOwnerDeletion: isOverlooked(one)"
    replace: "blockOwnerDeletion: false"
