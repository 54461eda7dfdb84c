id: A05
title: A paused Deployment goes on with its rollout
suite: control-plane
source: kubernetes pkg/controller/deployment/deployment_controller.go, syncDeployment
violates: [workloads/apps/deployment-changes-are-justified, workloads/apps/idle-deployments-are-done]
faults: none
edits:
  - file: models/controllers/deployment/decide.ts
    find: 'if (deployment.spec.paused === true)'
    replace: 'if (deployment.spec.paused === true && sets.length === 0)'
