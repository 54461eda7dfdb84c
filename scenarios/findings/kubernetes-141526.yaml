id: kubernetes-141526
title: An affinity term whose namespaceSelector has NotIn or DoesNotExist matches the pods of all namespaces
reference: kubernetes#141526; fixed in 1.36.6 by PR 141563
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: servers
severity: stuck
consequence: A pod is kept off a node by a pod in a namespace that its term excludes.
preconditions: An anti-affinity term selects namespaces with NotIn or DoesNotExist. No fault is needed.
suites: [scheduler]
properties:
  - scheduler/bound-pods-passed-filters
  - scheduler/decisions-are-the-naive-ones
  - scheduler/filters-are-exact
  - scheduler/preempts-when-allowed
  - scheduler/victims-are-needed
  - scheduler/scores-are-exact
  - scheduler/waiting-pods-fit-nowhere
  - scheduler/feasible-pods-are-bound
  - scheduler/nominations-end
scenario: scenarios/real/avoided-pod-in-an-excluded-namespace.yaml
# mergeAffinityTermNamespacesIfNotEmpty clears the selector in a copy of the term. The selector then meets no labels.
edits: only-real
