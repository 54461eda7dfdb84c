id: A18
title: A Deployment that is scaled during a rollout gives the whole change to its largest ReplicaSet
suite: control-plane
source: kubernetes pkg/controller/deployment/sync.go, scale
violates: [workloads/apps/deployment-changes-are-justified]
faults: none
edits:
  - file: models/controllers/deployment/replicas.ts
    find: 'const share = toAdd === 0 ? 0 : proportionOf(set, deployment, toAdd, added);'
    replace: 'const share = 0 * proportionOf(set, deployment, toAdd, added);'
