# A user scales a ReplicaSet to 0, and removes the owner reference of its pod while the pod terminates.
title: A ReplicaSet keeps counting a terminating pod that has lost its owner
suite: control-plane

system: { masters: 1, nodes: 1 }

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: apps/v1
        kind: ReplicaSet
        metadata: { name: web }
        spec:
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: "app:v1", lifecycle: { preStop: { sleep: { seconds: 10 } } } }] }
  - { kind: scale, atMs: 12000, resource: replicasets, name: web, replicas: 0 }
  - { kind: patch, atMs: 14000, resource: pods, name: web-*, type: merge, patch: { metadata: { ownerReferences: null } } }

phases: { chaosMs: 30000 }

expect:
  verdict: violated
  finding: terminating-pod-loses-its-owner
  property: workloads/apps/idle-replicasets-are-done
