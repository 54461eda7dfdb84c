id: A10
title: A Deployment cleans up its newest old ReplicaSets instead of the oldest
suite: control-plane
source: kubernetes pkg/controller/deployment/sync.go, cleanupDeployment
violates: [workloads/apps/history-is-kept]
faults: none
edits:
  - file: models/controllers/deployment/steps.ts
    find: 'revisionOf(one) - revisionOf(two)'
    replace: 'revisionOf(two) - revisionOf(one)'
