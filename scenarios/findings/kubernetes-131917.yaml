id: kubernetes-131917
title: A Job that is created again under its old name waits for a pod of the deleted one
reference: kubernetes#131917; fixed in 1.36.6 by PR 142391
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: stuck
consequence: The new Job gets no pods until it changes at least 5 minutes later, or the controller restarts.
preconditions: The Job is replaced before the controller has seen a pod that it has created or deleted, and no sync comes in between.
suites: [control-plane, scheduler, network]
properties: [workloads/batch/jobs-act-in-time, workloads/jobs-end]
scenario: scenarios/control-plane/job-made-again.yaml
# Only a sync that finds no Job deletes the expectations, and the events of the old pods do not count for the new Job.
edits:
  - file: models/controllers/job/observe.ts
    find: |2
        if (type === "deleted") forgetDeleted(turn, job);
    replace: |2
        if (type === "deleted") forgetDeleted(turn, job);
        if (type === "deleted" || isSuccessor)
          turn.state = { ...turn.state, expectations: mapDelete(turn.state.expectations, key) };
