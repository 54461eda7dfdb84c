id: LW2
title: A scheduler makes a pod active after its backoff, but does not wake up to try it
suite: scheduler
source: "kubernetes pkg/scheduler/backend/queue/scheduling_queue.go, flushBackoffQCompleted; PR 119784 added such a missing broadcast elsewhere"
violates: [workloads/no-lost-wake-ups]
# The next renewal of its lease wakes the scheduler, so the pod is only seconds late.
faults: none
edits:
  - file: models/scheduler/scheduler.ts
    find: "    startAttempt(turn);"
    replace: "    if (!isTimer(input, QUEUE_TIMER)) startAttempt(turn);"
