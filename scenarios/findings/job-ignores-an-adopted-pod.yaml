id: job-ignores-an-adopted-pod
title: A Job never counts an adopted pod whose finalizer a Job of the same name had removed
reference: unreported; kubernetes#131917 is the same for the other expectations
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: stuck
consequence: The pod's failure is not counted, or its work is done again. It keeps its finalizer until the controller restarts.
preconditions: A Job removes the finalizer of a pod that has just lost its owner, and adopts that pod. Or its successor does, with no sync in between.
suites: [control-plane, scheduler, network]
properties:
  - workloads/batch/job-status-is-true
  - workloads/batch/job-creates-needed-pods
  - workloads/batch/job-ends-for-its-reason
  - workloads/batch/job-waits-for-backoff
  - workloads/batch/jobs-act-in-time
  - workloads/job-counts-once
  - workloads/jobs-end
  - workloads/deleted-objects-go
scenario: scenarios/control-plane/job-adopts-a-released-pod.yaml
# updatePod does not clear finalizerExpectations for an orphan, and an adoption adds the finalizer again. With the edit,
# a sync forgets the removals from all orphans.
edits:
  - file: models/controllers/job/sync.ts
    find: |2
        const pods = ownOrOrphans<Pod>(turn, "pods", job);
    replace: |2
        const pods = ownOrOrphans<Pod>(turn, "pods", job);
        const { removed } = memoryOf(turn, job);
        const kept = removed.filter((uid) => !pods.some((pod) => pod.metadata.uid === uid && controllerOf(pod) === null));
        if (kept.length < removed.length) remember(turn, job, { removed: kept });
