id: N46
title: A budget counts pods that are not ready as healthy
suite: control-plane
source: kubernetes pkg/controller/disruption/disruption.go, countHealthyPods; a bug made up for this rule
violates: [workloads/budgets-count-ready-pods]
faults: none
properties: [workloads/budgets-count-ready-pods]
edits:
  - file: models/controllers/disruption/budget.ts
    find: "return isPodReady(pod);"
    replace: "return !isDeleting(pod);"
