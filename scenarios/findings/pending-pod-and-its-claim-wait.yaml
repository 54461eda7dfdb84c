id: pending-pod-and-its-claim-wait
title: A parallel StatefulSet is neither updated nor scaled while the claim of one of its pending pods is being deleted
reference: unreported; the check of kubernetes#93457 was meant for pods that do not exist yet
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: stuck
consequence: Every sync fails, and the claim stays, until the pod starts or a user deletes it.
preconditions: The set has the policy Parallel. A pod has a node but cannot start, as with a wrong image, and a user deletes its claim. No fault is needed.
suites: [control-plane, scheduler, network]
properties:
  - workloads/statefulsets-converge
  - workloads/end-state-is-desired
  - workloads/claims-have-their-owner
  - workloads/available-pods-are-counted
scenario: scenarios/control-plane/claim-of-a-pending-pod-deleted.yaml
# processReplica creates the missing claims of a pending pod, and createPersistentVolumeClaims fails for one that is being
# deleted. Only a pod with a node protects its claim. For any other, the retries create the claim again once it is gone.
edits:
  - file: models/controllers/statefulset/pod-control.ts
    find: "      return isDeleting(known) ? {"
    replace: "      return isDeleting(known) && (pod.metadata.uid === undefined || !pod.spec.nodeName) ? {"
