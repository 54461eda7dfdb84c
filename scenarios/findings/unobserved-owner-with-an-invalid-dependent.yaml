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
# The fix gives the virtual owner the namespace in which that check has found it.
edits:
  - file: models/controllers/garbage-collector/collect.ts
    find: |2
        const isWaiting = isDeleting(owner) && hasFinalizer(owner, FOREGROUND);
    replace: |2
        const known = nodeOf(turn.state, reference.uid);
        if (known?.virtual && known.identity.namespace === "" && task.namespace !== "") {
          const { apiVersion, kind, name } = reference;
          turn.state = withNode(turn.state, { ...known, identity: { apiVersion, kind, name, uid: reference.uid, namespace: task.namespace } });
          attemptToDelete(turn, known);
        }
        const isWaiting = isDeleting(owner) && hasFinalizer(owner, FOREGROUND);
