id: J08
title: The time to live of a Job counts from its start
suite: control-plane
source: kubernetes pkg/controller/ttlafterfinished/ttlafterfinished_controller.go, jobFinishTime
violates: [workloads/batch/finished-jobs-expire]
faults: none
edits:
  - file: models/controllers/job/ttl.ts
    find: 'wallOf(end?.lastTransitionTime ?? "")'
    replace: 'wallOf(job.status?.startTime ?? end?.lastTransitionTime ?? "")'
