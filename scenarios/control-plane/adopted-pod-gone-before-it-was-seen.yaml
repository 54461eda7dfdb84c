# The controller manager gets no events of pods while a new ReplicaSet adopts a pod and deletes it as surplus. Then the
# API server restarts, and the manager has to list pods again.
title: A ReplicaSet never scales up after it has adopted and deleted a pod while its watch was broken
suite: control-plane

system: { masters: 1, nodes: 1 }

workload:
  - kind: apply
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: stray, labels: { app: web } }
        spec: { containers: [{ name: main, image: "app:v1" }] }
  - kind: apply
    atMs: 11000
    objects:
      - apiVersion: apps/v1
        kind: ReplicaSet
        metadata: { name: web }
        spec:
          replicas: 0
          selector: { matchLabels: { app: web } }
          template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } }
  - { kind: scale, atMs: 20000, resource: replicasets, name: web, replicas: 1 }

faults:
  - { kind: clog, atMs: 10900, durationMs: 4200, from: api-1, to: controller-manager-1, messages: [apiWatchEvents pods] }
  - { kind: kill, atMs: 15000, target: api-1, downMs: 100 }

phases: { chaosMs: 22000, settleMs: 400000 }

expect:
  verdict: violated
  finding: adopted-pod-gone-before-it-was-seen
  property: workloads/replicasets-converge
