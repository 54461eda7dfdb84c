id: J05
title: A Job keeps its start time through a suspension
suite: control-plane
source: kubernetes pkg/controller/job/job_controller.go, syncJob
violates: [workloads/batch/job-status-is-true]
faults: a suspended Job
edits:
  - file: models/controllers/job/manage.ts
    find: 'return withStatusWithout(suspended);'
    replace: 'return suspended;'
