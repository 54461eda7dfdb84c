id: S09
title: A scheduler ignores nominations that appear in the status of a pod
suite: scheduler
source: kubernetes pkg/scheduler/backend/queue/nominator.go, UpdateNominatedPod
violates: [scheduler/nominations-follow-statuses]
faults: none
edits:
  - file: models/scheduler/queue/nominator.ts
    find: 'known === undefined && after === ""'
    replace: 'known === undefined'
