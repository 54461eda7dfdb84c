# The pods of a deleted StatefulSet stay, and fill the quota. Only the Deployment that lacks a pod is exempt from liveness.
title: Orphaned pods fill a quota, and a Deployment waits for room
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - apiVersion: v1
      kind: ResourceQuota
      metadata: { name: team }
      spec: { hard: { pods: "3" } }
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db }
      spec:
        replicas: 2
        serviceName: db
        selector: { matchLabels: { app: db } }
        template:
          metadata: { labels: { app: db } }
          spec: { containers: [{ name: main, image: "app:v1" }] }
    - apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web }
      spec:
        replicas: 1
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "app:v1" }] }

workload:
  - { kind: delete, atMs: 15000, resource: statefulsets, name: db, propagation: Orphan }
  - { kind: scale, atMs: 17000, resource: deployments, name: web, replicas: 2 }

phases: { chaosMs: 22000 }

expect:
  reached: [workloads/sometimes/quota-refused-a-pod]
  excused: true

# Source: kubernetes concepts, Resource Quotas
