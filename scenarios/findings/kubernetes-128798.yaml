id: kubernetes-128798
title: A Deployment with the strategy Recreate misses the removal of its last old pod if it also has a pod that has ended
reference: kubernetes#128798; fixed in 1.37 by PR 136639
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: delay
consequence: The new pods wait for the next event, or for the progress deadline, by default 10 minutes.
preconditions: A failed pod remains, and no ReplicaSet's status counts the last old pod, because it has lost its labels while it terminates.
suites: [control-plane, scheduler, network]
properties: [workloads/apps/idle-deployments-are-done]
scenario: scenarios/control-plane/recreate-beside-a-failed-pod.yaml
# deployment_controller.go: deletePod counts the pods that have ended, and oldPodsRunning does not.
edits:
  - file: models/controllers/deployment/observe.ts
    find: '.length === 0))'
    replace: '.every(({ status }) => status?.phase === "Failed" || status?.phase === "Succeeded")))'
