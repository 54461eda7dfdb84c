id: kubernetes-141255
title: The scheduler exits, or mistakes one pod for another, if a pod is replaced while its watch is broken
reference: kubernetes PR 141255; fixed in 1.36.7 by PR 144205; kubernetes#85726 was the same
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: unsafe
consequence: The scheduler exits with "Scheduler cache is corrupted".
preconditions: A pod is deleted and created again under its name while the scheduler's watch of pods is broken.
suites: [scheduler]
properties:
  - real/components-do-not-crash
  - scheduler/bound-pods-passed-filters
  - scheduler/decisions-are-the-naive-ones
  - scheduler/filters-are-exact
  - scheduler/preempts-when-allowed
  - scheduler/victims-are-needed
  - scheduler/scores-are-exact
  - scheduler/skew-within-bounds
  - scheduler/requests-follow-decisions
  - scheduler/waiting-pods-fit-nowhere
  - scheduler/feasible-pods-are-bound
  - scheduler/nominations-end
scenario: scenarios/real/pod-replaced-during-a-relist.yaml
# updatePod does not compare the UIDs of an update.
edits: only-real
