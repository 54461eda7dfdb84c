id: pending-pod-and-its-claim-wait
title: A StatefulSet is neither updated nor scaled down while the claim of one of its pending pods is being deleted
reference: unreported; the check of kubernetes#93457 was meant for pods that do not exist yet
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: stuck
consequence: Every sync fails, and the claim stays, until the pod starts or a user deletes it.
preconditions: A pod has a node but cannot start, as with a wrong image, and a user deletes its claim. No fault is needed.
suites: [control-plane, scheduler, network]
properties: [workloads/statefulsets-converge, workloads/deleted-objects-go, workloads/end-state-is-desired]
scenario: scenarios/control-plane/claim-of-a-pending-pod-deleted.yaml
# processReplica creates the missing claims of a pending pod, and createPersistentVolumeClaims fails for one that is being
# deleted. The claim keeps its protection while the pod exists.
edits:
  - file: models/controllers/statefulset/pod-control.ts
    find: "      return isDeleting(known) ? {"
    replace: "      return isDeleting(known) && pod.metadata.uid === undefined ? {"
