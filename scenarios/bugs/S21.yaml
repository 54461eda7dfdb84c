id: S21
title: A new leader schedules pods before its informers have listed all objects
suite: scheduler
source: kubernetes cmd/kube-scheduler/app/server.go, WaitForCacheSync
violates: [scheduler/queue-is-in-order]
faults: a restart, and a list that is slow
edits:
  - file: models/scheduler/scheduler.ts
    find: 'turn.state.phase === "leading" && turn.api.synced'
    replace: 'turn.state.phase === "leading"'
