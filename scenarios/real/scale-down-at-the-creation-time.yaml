# The API server that has stored web-1 had a clock that was one second ahead.
title: A ReplicaSet scales down at the creation time of its youngest ready pod
suite: control-plane
module: seatrial:real?suite=control-plane
component: replicaset

system:
  objects:
    - apiVersion: apps/v1
      kind: ReplicaSet
      metadata: { name: web }
      spec:
        replicas: 2
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: &spec { containers: [{ name: main, image: "app:v1" }] }
    - apiVersion: v1
      kind: Pod
      metadata:
        name: web-1
        labels: { app: web }
        creationTimestamp: 2026-01-01T00:00:01Z
        ownerReferences: &owners [{ apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: replicaset-web, controller: true }]
      spec: *spec
      status: &ready { phase: Running, conditions: [{ type: Ready, status: "True" }] }
    - apiVersion: v1
      kind: Pod
      metadata: { name: web-2, labels: { app: web }, ownerReferences: *owners }
      spec: *spec
      status: *ready

workload:
  - { kind: patch, atMs: 999, resource: replicasets, name: web, patch: { spec: { replicas: 1 } } }

phases: { chaosMs: 2100 }

expect:
  verdict: violated
  finding: replicaset-divides-by-zero
  property: real/components-do-not-crash
