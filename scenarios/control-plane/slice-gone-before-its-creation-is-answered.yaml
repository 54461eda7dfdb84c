# The answer to the creation of a slice is late. Meanwhile the slice is deleted, and the controller sees that.
title: A Service gets no new EndpointSlice, because the controller waits for one that is gone
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: Pod, metadata: { name: web, labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } }

workload:
  - kind: create
    atMs: 10000
    objects: [{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }]
  - { kind: delete, atMs: 10500, resource: endpointslices, name: web-*, wait: false }

faults:
  - { kind: clog, atMs: 9900, durationMs: 1500, from: api-1, to: controller-manager-1, messages: [apiAnswer] }

phases: { chaosMs: 12000, settleMs: 40000 }

expect:
  verdict: violated
  finding: kubernetes-141592
  property: workloads/endpoints-follow-pods
