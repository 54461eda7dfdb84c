# The set of v2 is scaled down from 12 to 6, but still reports 12 available replicas when v3 follows.
title: A rollback is rolled over while the events of pods lag
suite: control-plane

system:
  masters: 1
  nodes: 2
  objects:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web, labels: { app: web } }
      spec:
        replicas: 12
        selector: { matchLabels: { app: web } }
        strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 6, maxUnavailable: 6 } }
        template:
          metadata: { labels: { app: web } }
          spec:
            terminationGracePeriodSeconds: 5
            containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: 100m, memory: 64Mi } } }]

workload:
  - { kind: setImage, atMs: 12000, session: 0, resource: deployments, name: web, container: "*", image: "app:v2" }
  - { kind: setImage, atMs: 28000, session: 0, resource: deployments, name: web, container: "*", image: "app:v1" }
  - { kind: patch, atMs: 28100, session: 1, resource: deployments, name: web, type: strategic, patch: { spec: { template: { spec: { containers: [{ name: main, image: "app:v3" }] } } } } }

faults:
  - { kind: clog, atMs: 27900, durationMs: 500, from: api-1, to: controller-manager-1, messages: [apiWatchEvents pods] }

phases: { chaosMs: 32000 }

expect:
  verdict: violated
  finding: deployment-counts-pods-on-their-way-out
  property: workloads/rolling-update-within-bounds
  reached: [workloads/sometimes/rolled-back, workloads/sometimes/rolled-over]
