id: J18
title: A pod keeps its finalizer if its Job is deleted between the pod's last change and the next sync
suite: control-plane
source: kubernetes#108752
violates: [workloads/batch/jobs-act-in-time, workloads/deleted-objects-go]
faults: none
edits:
  - file: models/controllers/job/observe.ts
    find: 'if (type === "deleted" || isFinished(job)'
    replace: 'if (isFinished(job)'
