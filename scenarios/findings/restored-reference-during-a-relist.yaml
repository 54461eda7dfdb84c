id: restored-reference-during-a-relist
title: An object keeps a reference to an absent owner if the reference is removed and restored while the collector's watch is broken
reference: unreported
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: An object without an owner remains until the controller manager restarts.
preconditions: A client writes a dangling reference again that the collector has just removed, and a list hides both changes.
suites: [control-plane, scheduler, network]
properties: [workloads/lifecycle/garbage-goes-at-once, workloads/dangling-dependents-go]
scenario: scenarios/control-plane/restored-reference-during-a-relist.yaml
# processGraphChanges checks only the references that an update adds to those in its graph.
edits:
  - file: models/controllers/garbage-collector/builder.ts
    find: |2
        const known = nodeOf(turn.state, object.metadata.uid ?? "");
    replace: |2
        const known = nodeOf(turn.state, object.metadata.uid ?? "");
        if (known !== null && event.type !== "deleted")
          for (const owner of object.metadata.ownerReferences ?? NO_OWNERS)
            for (const namespace of ["", known.identity.namespace])
              if (turn.state.absent.includes(absentKey(owner, namespace))) attemptToDelete(turn, known);
