# The controller manager sees EndpointSlices nine seconds late, and meanwhile fourteen pods of a Service start.
title: A Service has stale endpoints for minutes after a short lag of one informer
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    - { apiVersion: apps/v1, kind: ReplicaSet, metadata: { name: web }, spec: { replicas: 1, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } } } }

workload:
  - { kind: scale, atMs: 10000, resource: replicasets, name: web, replicas: 2 }
  - { kind: scale, atMs: 11500, resource: replicasets, name: web, replicas: 16 }

faults:
  - { kind: clog, atMs: 9900, durationMs: 9000, from: api-1, to: controller-manager-1, messages: [apiWatchEvents endpointslices] }

phases: { chaosMs: 20000, settleMs: 60000 }

expect:
  verdict: violated
  finding: endpointslices-back-off-behind-their-cache
  property: workloads/endpoints-follow-pods
