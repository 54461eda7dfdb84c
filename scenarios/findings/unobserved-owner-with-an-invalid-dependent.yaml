id: unobserved-owner-with-an-invalid-dependent
title: The dependents of an owner that is created and deleted unobserved stay if a cluster-scoped object has named it first
reference: unreported; related to kubernetes#57503 and kubernetes#98040
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: The valid dependents of a deleted owner remain until the controller manager restarts.
preconditions: A cluster-scoped object is the first to name a namespaced owner, which is created and deleted while the collector's watch is broken.
suites: [control-plane, scheduler, network]
properties: [workloads/lifecycle/garbage-goes-at-once, workloads/dangling-dependents-go]
scenario: scenarios/control-plane/unobserved-owner-with-an-invalid-dependent.yaml
# The virtual owner has no namespace, so attemptToDeleteWorker forgets it instead of retrying until it is observed.
# A valid dependent is checked only once, while the owner still exists.
edits:
  - file: models/controllers/garbage-collector/builder.ts
    find: |2
            turn.note(note.ownerElsewhere);
    replace: |2
            turn.note(note.ownerElsewhere);
            if (owner.virtual && owner.identity.namespace === "" && node.identity.namespace !== "")
              attemptToDelete(turn, write(turn, virtualNode(reference, node.identity.namespace)));
