id: A17
title: A Deployment with the strategy Recreate starts new pods while old ones terminate
suite: control-plane
source: kubernetes pkg/controller/deployment/recreate.go, oldPodsRunning
violates: [workloads/apps/deployment-changes-are-justified]
faults: none
edits:
  - file: models/controllers/deployment/decide.ts
    find: 'if (oldPodsRun(work, newSet, old)) {'
    replace: 'if (oldPodsRun(work, newSet, old) && actualCount(old) > 0) {'
