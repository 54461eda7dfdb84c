id: J03
title: The pods that a suspension deletes count as failures
suite: control-plane
source: kubernetes pkg/controller/job/job_controller.go, deleteJobPods
violates: [workloads/batch/job-deletes-surplus-pods]
faults: a suspended Job
edits:
  - file: models/controllers/job/manage.ts
    find: 'if (!task.ending && isTracked(left[0]!))'
    replace: 'if (!task.ending && isTracked(left[0]!) && !isSuspended(sight.job))'
