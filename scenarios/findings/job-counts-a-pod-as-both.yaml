id: job-counts-a-pod-as-both
title: A Job takes a pod that it has recorded as failed for a success too
reference: unreported; pkg/controller/job/job_controller.go, getNewFinishedPods
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: unsafe
consequence: The Job can complete with fewer successes in its status than it needs, or delete a running pod as surplus.
preconditions: A Job records a terminating pod as failed, and cannot remove its finalizer. The pod succeeds before the next sync.
suites: [control-plane, scheduler, network]
properties:
  - workloads/batch/job-ends-for-its-reason
  - workloads/batch/job-status-is-true
  - workloads/batch/job-creates-needed-pods
  - workloads/batch/job-deletes-surplus-pods
  - workloads/batch/job-pods-stay-until-counted
  - workloads/batch/job-waits-for-backoff
  - workloads/batch/jobs-act-in-time
scenario: scenarios/control-plane/pod-succeeds-after-its-failure-was-recorded.yaml
# getNewFinishedPods leaves out only those succeeded pods that uncountedTerminatedPods lists as succeeded. The status
# later counts the pod once, as failed.
edits:
  - file: models/controllers/job/pods.ts
    find: "succeeded: fresh.filter(isPodSucceeded),"
    replace: "succeeded: unlisted.filter(isPodSucceeded),"
