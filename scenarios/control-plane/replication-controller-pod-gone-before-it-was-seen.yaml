# The controller manager gets no events of pods while the pod of a ReplicationController is created and deleted. Then
# the API server restarts, and the manager has to list pods again.
title: A ReplicationController never replaces a pod that was deleted before its controller saw it
suite: control-plane

system: { masters: 1, nodes: 1, config: { controllers: { discovery: {}, replicationcontroller: {} } } }

workload:
  - kind: apply
    atMs: 10000
    objects:
      - apiVersion: v1
        kind: ReplicationController
        metadata: { name: web }
        spec:
          template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } }
  - { kind: delete, atMs: 12000, resource: pods, name: web-*, wait: false }

faults:
  - { kind: clog, atMs: 9900, durationMs: 5200, from: api-1, to: controller-manager-1, messages: [apiWatchEvents pods] }
  - { kind: kill, atMs: 15000, target: api-1, downMs: 100 }

phases: { chaosMs: 18000, settleMs: 60000 }

expect:
  verdict: violated
  finding: pod-gone-before-it-was-seen
  property: workloads/replication-controllers-converge
