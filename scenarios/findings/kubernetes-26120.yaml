id: kubernetes-26120
title: The garbage collector deletes a dependent that it had not seen when it orphaned the others
reference: kubernetes#26120, whose design accepts this race
affects: Kubernetes 1.36.3
evidence: reproduced
suites: [control-plane]
properties:
  - workloads/orphans-are-kept
  - workloads/lifecycle/collection-follows-policy
scenario: scenarios/real/orphan-during-a-broken-watch.yaml
# The model asks the API for dependents before it removes the finalizer `orphan`, and so does the fix.
edits: only-real
