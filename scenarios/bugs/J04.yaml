id: J04
title: A Job fails when it reaches its backoff limit, not when it exceeds it
suite: control-plane
source: kubernetes pkg/controller/job/job_controller.go, syncJob
violates: [workloads/batch/job-ends-for-its-reason]
faults: none
edits:
  - file: models/controllers/job/sync.ts
    find: 'failed > backoffLimit ||'
    replace: '(failed > 0 && failed >= backoffLimit) ||'
