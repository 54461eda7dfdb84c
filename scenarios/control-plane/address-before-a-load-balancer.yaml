# Only a LoadBalancer may have addresses in its status. The model has to refuse the patch of the status, or the update
# to that type would give the stored address its default `ipMode`. The address of a LoadBalancer gets it at once.
title: A Service gets an address in its status before it becomes a LoadBalancer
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
        metadata: { name: node-port }
        spec: { type: NodePort, selector: { app: web }, ports: [{ port: 80 }] }
      - apiVersion: v1
        kind: Service
        metadata: { name: balancer }
        spec: &balancer { type: LoadBalancer, selector: { app: web }, ports: [{ port: 80 }] }
  - kind: raw
    atMs: 300
    resource: services
    name: node-port
    verb: patch
    subresource: status
    patch: { status: { loadBalancer: { ingress: [{ ip: 192.0.2.1 }] } } }
  - kind: raw
    atMs: 300
    resource: services
    name: balancer
    verb: patch
    subresource: status
    patch: { status: { loadBalancer: { ingress: [{ ip: 192.0.2.1 }] } } }
  - kind: raw
    atMs: 600
    resource: services
    name: node-port
    verb: update
    fieldValidation: Ignore
    object:
      apiVersion: v1
      kind: Service
      metadata: { name: node-port, labels: { edited: "yes" }, resourceVersion: versionOf/services/default/node-port }
      spec: *balancer
  - kind: raw
    atMs: 600
    resource: services
    name: balancer
    verb: update
    fieldValidation: Ignore
    object:
      apiVersion: v1
      kind: Service
      metadata: { name: balancer, labels: { edited: "yes" }, resourceVersion: versionOf/services/default/balancer }
      spec: *balancer

phases: { chaosMs: 6000 }

expect: { verdict: holds, regressionOf: apiserver/status-apart-from-spec }
