id: replicaset-divides-by-zero
title: The controller manager panics if a ReplicaSet scales down at the creation time of its youngest ready pod
reference: unreported; the review of kubernetes PR 101767 names the zero denominator
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: unsafe
consequence: The controller manager exits with "integer divide by zero", and all controllers wait for the next leader.
preconditions: The controller manager's clock is behind that of an API server, and shows the creationTimestamp of the youngest ready pod, within a millisecond, when the set deletes some of its ready pods.
suites: [control-plane]
properties: [real/components-do-not-crash]
scenario: scenarios/real/scale-down-at-the-creation-time.yaml
# reportSortingDeletionAgeRatioMetric divides by that pod's age in whole milliseconds. The models have no metrics.
edits: only-real
