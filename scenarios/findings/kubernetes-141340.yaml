id: kubernetes-141340
title: A topology spread constraint with an empty selector counts no pods
reference: kubernetes PR 141340, merged for 1.38
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: unsafe
consequence: A pod is bound to a node on which it exceeds maxSkew. Preemption may also choose the wrong victims.
preconditions: A constraint has an empty labelSelector, which selects all pods of the namespace. No fault is needed.
suites: [scheduler, network, control-plane]
properties: [scheduler/skew-within-bounds, scheduler/bound-pods-passed-filters, scheduler/filters-are-exact, scheduler/scores-are-exact, scheduler/decisions-are-the-naive-ones, scheduler/victims-are-needed, scheduler/preempts-when-allowed, scheduler/statuses-say-why, scheduler/nominated-room-is-kept, scheduler/waiting-pods-fit-nowhere, scheduler/feasible-pods-are-bound, scheduler/nominations-end]
scenario: scenarios/scheduler/spread-with-an-empty-selector.yaml
# podtopologyspread/common.go, countPodsMatchSelector
edits:
  - file: models/scheduler/plugins/spread-constraints.ts
    find: "isEmptySelector(selector) ? NOTHING : selector"
    replace: "selector"
