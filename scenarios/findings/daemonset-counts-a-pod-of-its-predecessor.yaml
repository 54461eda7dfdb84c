id: daemonset-counts-a-pod-of-its-predecessor
title: A DaemonSet creates no pod on a node that becomes eligible while a pod of an earlier set with its name is there
reference: unreported; pkg/controller/daemon/daemon_controller.go, syncNodeUpdate
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: stuck
consequence: The node has no pod of the set until the set, one of its pods or the node changes, or until the next resync.
preconditions: The set is deleted and created again, and a node becomes eligible before the old pod there has gone. No fault is needed.
suites: [control-plane]
properties:
  - workloads/apps/idle-daemonsets-are-done
  - workloads/daemonsets-converge
scenario: scenarios/real/node-with-a-pod-of-an-earlier-daemonset.yaml
# syncNodeUpdate finds the pods of a set by the name of their owner, without its UID. The removal of the old pod queues
# no set. The model queues a set whenever a node becomes eligible for it.
edits: only-real
