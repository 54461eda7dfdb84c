# The controller manager gets no events of pods while the pods of two sets are created and deleted. Then the API server
# restarts, and the manager has to list pods again.
title: A ReplicaSet and a DaemonSet never replace pods that were deleted before their controllers saw them
suite: control-plane

system: { masters: 1, nodes: 1 }

workload:
  - kind: apply
    atMs: 10000
    objects:
      - apiVersion: apps/v1
        kind: ReplicaSet
        metadata: { name: web }
        spec:
          selector: { matchLabels: { app: web } }
          template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } }
      - apiVersion: apps/v1
        kind: DaemonSet
        metadata: { name: log }
        spec:
          selector: { matchLabels: { app: log } }
          template: { metadata: { labels: { app: log } }, spec: { containers: [{ name: main, image: "app:v1" }] } }
  - { kind: delete, atMs: 12000, resource: pods, name: web-*, wait: false }
  - { kind: delete, atMs: 12000, resource: pods, name: log-*, wait: false }

faults:
  - { kind: clog, atMs: 9900, durationMs: 5200, from: api-1, to: controller-manager-1, messages: [apiWatchEvents pods] }
  - { kind: kill, atMs: 15000, target: api-1, downMs: 100 }

phases: { chaosMs: 18000, settleMs: 400000 }

expect:
  verdict: violated
  finding: pod-gone-before-it-was-seen
  property: workloads/replicasets-converge
