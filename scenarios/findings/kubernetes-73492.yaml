id: kubernetes-73492
title: A StatefulSet with the strategy OnDelete never reports its update as done
reference: kubernetes#73492; fixed in 1.37 by PR 136833
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: The status keeps the old currentRevision, although no pod has it.
preconditions: The template of a set with the strategy OnDelete changes, and all pods are replaced. No fault is needed.
suites: [control-plane, scheduler, network]
properties: [workloads/updates-end-available]
scenario: scenarios/control-plane/update-on-delete-never-ends.yaml
# stateful_set_utils.go, completeRollingUpdate. Unlike upstream's fix, this one waits until the pods are available.
edits:
  - file: models/controllers/statefulset/status.ts
    find: "isRollingUpdate(set) &&"
    replace: "(isRollingUpdate(set) || status.availableReplicas === wanted) &&"
