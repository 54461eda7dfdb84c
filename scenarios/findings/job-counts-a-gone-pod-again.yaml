id: job-counts-a-gone-pod-again
title: A Job counts a pod again in each sync while the pod is gone and its controller's cache still shows it
reference: unreported; kubernetes#105200 was the same for a pod that still exists
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: transcript
severity: unsafe
consequence: One failed pod counts towards backoffLimit once a second, and the counter never goes down.
preconditions: A user removes a deleted pod's finalizer within a second of its failure, while the controller's cache of pods lags.
suites: [control-plane, scheduler, network]
properties:
  - workloads/job-counts-once
  - workloads/batch/job-status-is-true
  - workloads/batch/job-ends-for-its-reason
  - workloads/batch/job-deletes-surplus-pods
  - workloads/batch/job-pods-stay-until-counted
scenario: scenarios/control-plane/job-counts-a-gone-pod-again.yaml
# job_controller.go, removeTrackingFinalizerFromPods: after NotFound, the pod is counted, but the removal of its finalizer
# is no longer expected. The next sync takes the cached pod for a new one. The fix keeps the expectation.
edits:
  - file: models/controllers/job/track.ts
    find: "removalSeen(turn, task.sight.job, uid);"
    replace: "if (!isNotFound(response)) removalSeen(turn, task.sight.job, uid);"
