id: kubernetes-142922
title: A Job does not count a ready pod that it has failed to delete
reference: kubernetes PR 142922, merged for 1.38
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: The Job's status.ready is wrong until its next sync.
preconditions: The Job's request to delete a ready pod fails, or a ready surplus pod is gone when the Job removes its finalizer.
suites: [control-plane, scheduler, network]
properties: [workloads/batch/job-status-is-true]
scenario: scenarios/control-plane/ready-pod-survives-its-deletion.yaml
# job_controller.go, deleteActivePods and deleteJobPods
edits:
  - file: models/controllers/job/manage.ts
    find: "(isPodReady(task.left[0]!) ? 1 : 0)"
    replace: "(isPodReady(task.left[0]!) && (!hasFailed(response) || isNotFound(response)) ? 1 : 0)"
  # A pod that is gone before its finalizer is removed no longer counts as active, but still as ready.
  - file: models/controllers/job/manage.ts
    find: "if (hasFailed(response)) return afterPod(turn, deletion, response);"
    replace: "if (hasFailed(response)) return removed(turn, deletion, response);"
