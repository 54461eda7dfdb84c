id: kubernetes-141094
title: A StatefulSet takes a pod named db-01 for its replica db-1
reference: kubernetes PR 141094, merged for 1.38
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: The set adopts the pod, and counts it in place of the replica or beside it.
preconditions: A user creates a pod with the set's labels, whose name has an ordinal with a leading zero. No fault is needed.
suites: [control-plane, scheduler, network]
properties: [workloads/apps/adoptions-are-justified, workloads/apps/statuses-match-the-view, workloads/apps/idle-statefulsets-are-done, workloads/apps/statefulset-changes-are-justified, workloads/apps/failed-syncs-write-their-status, workloads/statefulset-ordered, workloads/statefulset-updates-in-turn]
scenario: scenarios/control-plane/ordinal-with-a-leading-zero.yaml
# stateful_set_utils.go, isMemberOf
edits:
  - file: models/controllers/statefulset/identity.ts
    find: '/^(.*)-\d+$/.exec(pod.metadata.name)'
    replace: '/^(.*)-(?:0|[1-9]\d*)$/.exec(pod.metadata.name)'
