id: J07
title: A failed pod that is being deleted keeps its index from being tried again
suite: control-plane
source: kubernetes pkg/controller/job/indexed_job_utils.go, firstPendingIndexes
violates: [workloads/batch/job-creates-needed-pods, workloads/batch/jobs-act-in-time]
faults: a deleted pod
edits:
  - file: models/controllers/job/manage.ts
    find: 'pods.filter(isPodTerminating)'
    replace: 'pods.filter(isDeleting)'
