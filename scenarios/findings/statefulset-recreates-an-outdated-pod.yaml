id: statefulset-recreates-an-outdated-pod
title: A StatefulSet whose strategy lacks rollingUpdate creates pods from the old template during an update
reference: unreported; kubernetes#78209 describes the same symptom
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: A new pod gets the old template although the set has no partition, and the update has to replace it again.
preconditions: The strategy has the type RollingUpdate and no rollingUpdate, and a pod is missing before its turn in an update. No fault is needed.
suites: [control-plane, scheduler, network]
properties: [workloads/apps/pods-match-their-template, workloads/apps/statefulset-changes-are-justified]
scenario: scenarios/control-plane/rolling-update-without-parameters.yaml
# The partition is documented to default to 0, but SetDefaults_StatefulSet adds rollingUpdate only if the type is missing too.
# Without it, newVersionedStatefulSetPod takes status.currentReplicas for the partition.
# A Parallel set deletes that pod in the same sync, even if a stale claim has kept it from creating the pod.
edits:
  - file: models/controllers/statefulset/plan.ts
    find: "return ordinal < startOf(set) + (set.status?.currentReplicas ?? 0);"
    replace: "return false;"
