# The terminating pod has lost its labels, so its removal does not change the status of its ReplicaSet.
title: The last old pod of a Deployment with the strategy Recreate is removed, and a failed one remains
suite: control-plane
component: deployment

system:
  objects:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web }
      spec:
        strategy: { type: Recreate }
        selector: &selector { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "app:v2" }] }
    - apiVersion: apps/v1
      kind: ReplicaSet
      metadata: { name: web-old, labels: { app: web } }
      spec:
        replicas: 0
        selector: *selector
        template:
          metadata: { labels: { app: web } }
          spec: &pod { nodeName: node-1, containers: [{ name: main, image: "app:v1" }] }
      status: { observedGeneration: 1, replicas: 0, terminatingReplicas: 0 }
    - apiVersion: v1
      kind: Pod
      metadata:
        name: failed
        labels: { app: web }
        ownerReferences: &owners
          - { apiVersion: apps/v1, kind: ReplicaSet, name: web-old, uid: replicaset-web-old, controller: true }
      spec: *pod
      status: { phase: Failed }
    - apiVersion: v1
      kind: Pod
      metadata: { name: last, ownerReferences: *owners, deletionTimestamp: "2026-01-01T00:00:30Z", deletionGracePeriodSeconds: 30 }
      spec: *pod
      status: { phase: Running }

workload:
  - { kind: delete, atMs: 500, resource: pods, name: last, gracePeriodSeconds: 0, wait: false }

phases: { chaosMs: 2100 }

expect:
  verdict: violated
  property: workloads/apps/idle-deployments-are-done
  finding: kubernetes-128798
