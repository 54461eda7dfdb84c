id: deployment-is-given-up
title: A Deployment is not synced again for hours after 16 failures in a row, such as refusals of its ReplicaSet
reference: unreported; pkg/controller/deployment/deployment_controller.go, maxRetries
affects: Kubernetes 1.36.3
evidence: reproduced
suites: [control-plane]
properties:
  - workloads/apps/idle-deployments-are-done
  - workloads/deployments-converge
scenario: scenarios/real/quota-ends-after-the-last-retry.yaml
# handleErr drops the key. No event follows when the cause ends, for example when a quota is raised.
edits: only-real
