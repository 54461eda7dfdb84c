id: statefulset-waits-for-a-free-name
title: A StatefulSet that is created again waits up to 1000 s after a pod of the deleted one has freed its name
reference: unreported
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: transcript
severity: intended
consequence: The new pod is created only after the controller's ordinary backoff.
preconditions: The set is created again while its old pod terminates. The wait of 16 minutes takes 20 edits of the set within five seconds.
suites: [control-plane, scheduler, network]
properties:
  - workloads/statefulsets-converge
  - workloads/end-state-is-desired
  - workloads/available-pods-are-counted
  - workloads/autoscalers-converge
  - workloads/claims-have-their-owner
scenario: scenarios/control-plane/name-taken-by-a-predecessor.yaml
# While the name is taken, each event of the set or of its other pods is a failed sync that doubles the back-off.
# stateful_set.go, deletePod, ignores orphans and the pods of an earlier set. The fix queues the set that the name belongs to.
edits:
  - file: models/controllers/statefulset/observe.ts
    find: |2
        const pod = event.object as Pod;
    replace: |2
        const pod = event.object as Pod;
        const namesake = event.type === "deleted" && turn.view("statefulsets").byKey(keyOf(pod).replace(/-\d+$/, ""));
        if (namesake) turn.enqueue(keyOf(namesake));
