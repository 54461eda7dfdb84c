id: J13
title: A budget rounds a percentage of available pods down
suite: control-plane
source: kubernetes pkg/controller/disruption/disruption.go, getExpectedPodCount
violates: [workloads/batch/budget-status-is-true]
faults: none
edits:
  - file: models/controllers/disruption/expected.ts
    find: 'scaledValue(minAvailable, expected, true)'
    replace: 'scaledValue(minAvailable, expected, false)'
