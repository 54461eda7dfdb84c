# The pod of a DaemonSet has a scheduling gate and a finalizer. The set changes after the pod's node is deleted.
title: A finalizer holds the unscheduled daemon pod of a deleted node
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: Node, metadata: { name: spare, labels: { pool: spare } } }
    - apiVersion: apps/v1
      kind: DaemonSet
      metadata: { name: agent }
      spec:
        selector: { matchLabels: { app: agent } }
        template:
          metadata: { labels: { app: agent }, finalizers: [example.com/hold] }
          spec:
            nodeSelector: { pool: spare }
            schedulingGates: [{ name: example.com/quota }]
            tolerations: [{ operator: Exists }]
            containers: [{ name: main, image: "app:v1" }]

workload:
  - { kind: delete, atMs: 8000, resource: nodes, name: spare }
  - { kind: patch, atMs: 9000, resource: daemonsets, name: agent, patch: { spec: { minReadySeconds: 1 } } }
  - { kind: patch, atMs: 11000, resource: pods, name: agent-*, patch: { metadata: { finalizers: null } } }

phases: { chaosMs: 12000 }

expect:
  verdict: violated
  finding: daemonset-deletes-a-pod-again
  property: workloads/apps/daemonset-changes-are-justified
