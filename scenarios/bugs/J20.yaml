id: J20
title: A Job ignores the restarts of pending pods, so a failing init container never reaches the backoff limit
suite: control-plane
source: kubernetes#77644, fixed by kubernetes PR 77647
violates:
  - workloads/batch/jobs-act-in-time
  - workloads/batch/job-creates-needed-pods
  - workloads/batch/job-pods-stay-until-counted
faults: none
edits:
  - file: models/controllers/job/pods.ts
    find: 'if (status?.phase !== "Running" && status?.phase !== "Pending") continue;'
    replace: 'if (status?.phase !== "Running") continue;'
