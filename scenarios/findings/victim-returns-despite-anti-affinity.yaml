id: victim-returns-despite-anti-affinity
title: A pod preempts for ever, because its anti-affinity does not keep each victim's replacement off its nominated node
reference: unreported; the PreFilter of InterPodAffinity returns Skip without looking at nominated pods
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: stuck
consequence: A less important pod gets the nominated node. If it replaces a victim, it is deleted in turn, and the preemptor is not bound.
preconditions: The preemptor's required anti-affinity selects a pod that has no required terms itself, and that no bound pod avoids. No fault is needed.
suites: [scheduler, network, control-plane]
properties:
  - scheduler/bound-pods-passed-filters
  - scheduler/nominated-room-is-kept
  - scheduler/filters-are-exact
  - scheduler/decisions-are-the-naive-ones
  - scheduler/victims-are-needed
  - scheduler/preempts-when-allowed
  - scheduler/statuses-say-why
  - scheduler/nominations-end
  - scheduler/feasible-pods-are-bound
  - workloads/replicasets-converge
  - workloads/replication-controllers-converge
  - workloads/deployments-converge
  - workloads/statefulsets-converge
  - workloads/daemonsets-converge
  - workloads/available-pods-are-counted
  - workloads/jobs-end
  - workloads/deleted-objects-go
  - workloads/end-state-is-desired
  - workloads/writes-cease
scenario: scenarios/scheduler/victim-returns-despite-anti-affinity.yaml
# The filter runs with an empty state, to which the terms of nominated pods are added.
edits:
  - file: models/scheduler/plugins/inter-pod-affinity.ts
    find: "return refusal(SKIP);"
    replace: "return found({ affinity: [], affinityTotal: 0, matchesItself: true, antiAffinity: [], existing: [], namespaceLabels });"
