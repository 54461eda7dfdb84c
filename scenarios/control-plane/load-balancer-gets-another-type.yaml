# A write to an object normally keeps its status. Here the API server has to clear the address, although the patch names
# only the type.
title: A LoadBalancer with an address gets another type
suite: control-plane
component: apiserver

system:
  nodes: 1
  objects:
    - { apiVersion: v1, kind: Namespace, metadata: { name: team } }

workload:
  - kind: create
    atMs: 50
    objects:
      - apiVersion: v1
        kind: Service
        metadata: { name: web }
        spec: { type: LoadBalancer, selector: { app: web }, ports: [{ port: 80 }] }
  - kind: raw
    atMs: 300
    resource: services
    name: web
    verb: patch
    subresource: status
    patch: { status: { loadBalancer: { ingress: [{ ip: 192.0.2.1 }] } } }
  - kind: raw
    atMs: 600
    resource: services
    name: web
    verb: patch
    patch: { spec: { type: NodePort } }

phases: { chaosMs: 6000 }

expect: { verdict: holds, regressionOf: apiserver/status-apart-from-spec }
