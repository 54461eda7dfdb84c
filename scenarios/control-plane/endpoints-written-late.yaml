# A pod leaves its Service and comes back. The update that removes it from the Endpoints is delayed until the controller
# has given it up, and has found nothing left to do.
title: A ready pod stays out of the Endpoints of its Service after a late update
suite: control-plane

system:
  masters: 1
  nodes: 1
  config: { client: { requestTimeoutMs: 2000 }, controllers: { endpoints: {} } }
  objects:
    - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    - { apiVersion: v1, kind: Pod, metadata: { name: web, labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } }

workload:
  - { kind: label, atMs: 10000, resource: pods, name: web, values: { app: other } }
  - { kind: label, atMs: 11000, resource: pods, name: web, values: { app: web } }

faults:
  - { kind: clog, atMs: 9900, durationMs: 4000, from: controller-manager-1, to: api-1, messages: [apiCall update endpoints] }

phases: { chaosMs: 15000, settleMs: 40000 }

expect:
  verdict: violated
  finding: endpoints-ignore-their-own-update
  property: workloads/endpoints-objects-follow-pods
