# While a Node object is missing, each sync of the Service fails. The pod stays ready, so nothing queues the Service when the node is back.
title: A pod stays out of its Service long after its deleted node has registered again
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    - { apiVersion: v1, kind: Pod, metadata: { name: web, labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } }

workload:
  - { kind: delete, atMs: 10000, resource: nodes, namespace: "", name: node-1, wait: false }
  - { kind: rewrite, atMs: 10100, resource: services, name: web, count: 8, everyMs: 100 }

faults:
  - { kind: kill, atMs: 22000, target: kubelet-1, downMs: 100 }

phases: { chaosMs: 23000, settleMs: 60000 }

expect:
  verdict: violated
  finding: endpointslices-back-off-without-a-node
  property: workloads/endpoints-follow-pods
