id: J16
title: A Job drops the error of a pod that it could not create, and does not try again
suite: control-plane
source: kubernetes pkg/controller/job/job_controller.go, syncJob, manageJobErr
violates: [workloads/batch/failed-syncs-are-retried]
faults: a quota, a late request
edits:
  - file: models/controllers/job/track.ts
    find: 'return error === "" ? DONE : retry(error);'
    replace: 'return DONE;'
