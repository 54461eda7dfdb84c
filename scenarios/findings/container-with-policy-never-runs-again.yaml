id: container-with-policy-never-runs-again
title: A container with its own restartPolicy Never runs a second time when its pod gets a new sandbox
reference: pkg/kubelet/kuberuntime/kuberuntime_manager.go, computePodActions leaves out of a new sandbox only containers with OnFailure that have succeeded
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: fake
severity: unsafe
consequence: A container that must run once runs twice. If its end was reported, the API server meanwhile rejects every status of its pod.
preconditions: The container has the policy Never in a pod with the policy Always and no init containers, and the sandbox is lost, as in a restart of the node.
suites: [control-plane, scheduler, network]
properties: [node/restarts-follow-policy, node/statuses-reach-the-api]
scenario: scenarios/control-plane/node-restarts-after-a-container-has-run.yaml
edits:
  - file: models/kubelet/actions.ts
    find: ' || startsWithSandbox(worker, snapshot, container))'
    replace: ')'
