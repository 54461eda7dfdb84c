id: J01
title: A Job replaces a terminating pod although its policy waits for the end
suite: control-plane
source: kubernetes pkg/controller/job/job_controller.go, manageJob; KEP-3939
violates: [workloads/batch/job-creates-needed-pods]
faults: a deleted pod
edits:
  - file: models/controllers/job/manage.ts
    find: 'const waiting = onlyReplacesFailed(job) ? sight.terminating : 0;'
    replace: 'const waiting = 0;'
