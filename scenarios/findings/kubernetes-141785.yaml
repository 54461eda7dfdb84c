id: kubernetes-141785
title: Preemption ignores a PodDisruptionBudget with an empty selector, and all budgets of a pod without labels
reference: kubernetes PR 141785, merged for 1.38
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: A protected pod is preempted although another victim would do. Preemption respects budgets only as a best effort.
preconditions: A budget has an empty selector, or selects a pod without labels. No fault is needed.
suites: [scheduler, network, control-plane]
properties: [scheduler/victims-are-needed]
scenario: scenarios/scheduler/budget-with-an-empty-selector.yaml
# default_preemption.go, filterPodsWithPDBViolation
edits:
  - file: models/scheduler/framework/preemption.ts
    find: |2
            if (labels === undefined || Object.keys(labels).length === 0) break;
    replace: ""
  - file: models/scheduler/framework/preemption.ts
    find: " || isEmptySelector(selector)"
    replace: ""
