id: J02
title: The backoff of a Job does not grow with its failures
suite: control-plane
source: kubernetes pkg/controller/job/backoff_utils.go, getRemainingTimeForFailuresCount
violates: [workloads/batch/job-waits-for-backoff]
faults: none
edits:
  - file: models/controllers/job/backoff.ts
    find: 'backoff *= 2;'
    replace: 'backoff *= 1;'
