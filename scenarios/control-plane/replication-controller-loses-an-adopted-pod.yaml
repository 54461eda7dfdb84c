# The controller manager gets no events of pods while a new ReplicationController adopts a pod, and a user deletes that
# pod. Then the API server restarts, and the manager has to list pods again.
title: A ReplicationController never replaces a pod that it has adopted and lost while its watch was broken
suite: control-plane

system: { masters: 1, nodes: 1, config: { controllers: { discovery: {}, replicationcontroller: {} } } }

workload:
  - kind: apply
    atMs: 6000
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: stray, labels: { app: web } }
        spec: { containers: [{ name: main, image: "app:v1" }] }
  - kind: apply
    atMs: 11000
    objects:
      - apiVersion: v1
        kind: ReplicationController
        metadata: { name: web }
        spec:
          replicas: 1
          selector: { app: web }
          template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } }
  - { kind: delete, atMs: 13000, resource: pods, name: stray }

faults:
  - { kind: clog, atMs: 10900, durationMs: 4200, from: api-1, to: controller-manager-1, messages: [apiWatchEvents pods] }
  - { kind: kill, atMs: 15000, target: api-1, downMs: 100 }

phases: { chaosMs: 16000, settleMs: 60000 }

expect:
  verdict: violated
  finding: adopted-object-gone-before-it-was-seen
  property: workloads/replication-controllers-converge
