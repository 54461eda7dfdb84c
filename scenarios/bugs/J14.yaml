id: J14
title: A stale condition DisruptionTarget is not looked at when its time comes
suite: control-plane
source: kubernetes pkg/controller/disruption/disruption.go, enqueueStalePodDisruptionCleanup
violates: [workloads/batch/disruption-targets-expire]
faults: crash
edits:
  - file: models/controllers/disruption/index.ts
    find: 'if (left !== null) turn.enqueueAfter'
    replace: 'if (left === 0) turn.enqueueAfter'
