id: deleted-job-leaves-a-finalizer
title: A deleted pod keeps its finalizer if one request fails right after its Job is deleted
reference: kubernetes PR 141329, merged for 1.38
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: transcript
severity: stuck
consequence: A stopped pod stays Terminating until it changes, or the controller restarts.
preconditions: The pod has stopped and is deleted before its Job, and the request that removes its finalizer fails.
suites: [control-plane, scheduler, network]
properties: [workloads/batch/failed-syncs-are-retried]
scenario: scenarios/control-plane/deleted-job-leaves-a-finalizer.yaml
# syncOrphanPodsBySelector only logs the error of a pod. One that has stopped and was deleted before has no further event.
edits:
  - file: models/controllers/job/index.ts
    find: " && mapHas(turn.state.retried, key)"
    replace: ""
