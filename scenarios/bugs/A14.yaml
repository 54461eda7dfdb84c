id: A14
title: A stuck rollout is not looked at again when its progress deadline passes
suite: control-plane
source: kubernetes pkg/controller/deployment/progress.go, requeueStuckDeployment
violates: [workloads/apps/idle-deployments-are-done]
faults: none
edits:
  - file: models/controllers/deployment/steps.ts
    find: 'if (after === null) return { kind: "end", outcome: DONE };'
    replace: 'if (after !== 0) return { kind: "end", outcome: DONE };'
