id: job-replaced-during-a-relist
title: A deleted pod keeps its finalizer if its Job is deleted and created again while the controller's watch is broken
reference: unreported; kubernetes#108752 fixed this for a deletion that the controller sees
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: fake
severity: stuck
consequence: A stopped pod stays Terminating until it changes, or the controller restarts. The new Job also inherits the backoff of the old one.
preconditions: The Job is replaced, and its pod stops, while the controller's watch of Jobs is broken.
suites: [control-plane, scheduler, network]
properties: [workloads/batch/jobs-act-in-time, workloads/deleted-objects-go]
scenario: scenarios/control-plane/job-replaced-during-a-relist.yaml
# updateJob does not compare the UIDs of an update, so only deleteJob queues the pods of a Job that is gone, and forgets
# its backoff.
edits:
  - file: models/controllers/job/observe.ts
    find: "isFinished(job)) cleanUp(turn, "
    replace: "isFinished(job) || isSuccessor) cleanUp(turn, "
  - file: models/controllers/job/observe.ts
    find: "old.metadata.uid !== job.metadata.uid;"
    replace: "old.metadata.uid !== job.metadata.uid; if (isSuccessor) forgetDeleted(turn, old as Job);"
