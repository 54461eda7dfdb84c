id: A06
title: A Deployment reports a timeout after half of its progress deadline
suite: control-plane
source: kubernetes pkg/controller/deployment/util/deployment_util.go, DeploymentTimedOut
violates: [workloads/apps/deployment-progress-is-reported]
faults: bad template
edits:
  - file: models/controllers/deployment/status.ts
    find: '(deployment.spec.progressDeadlineSeconds ?? 0) * 1_000_000'
    replace: '(deployment.spec.progressDeadlineSeconds ?? 0) * 500_000'
