# The first pod fits nowhere, but its attempt takes a snapshot.
title: A second node gets an image, and then a pod with that image comes
suite: scheduler
module: seatrial:real?suite=scheduler
component: scheduling-queue

system:
  nodes: 0
  objects:
    - apiVersion: v1
      kind: Node
      metadata: { name: node-1 }
      status:
        allocatable: { cpu: "4", memory: 4Gi, pods: "20" }
        images: [{ names: ["app:v1"], sizeBytes: 1000000000 }]
    - apiVersion: v1
      kind: Node
      metadata: { name: node-2 }
      status:
        allocatable: { cpu: "4", memory: 4Gi, pods: "20" }
    - apiVersion: v1
      kind: Pod
      metadata: { name: huge }
      spec:
        containers: [{ name: main, image: "app:v1", resources: { requests: { cpu: "100" } } }]

workload:
  - kind: patch
    atMs: 1000
    resource: nodes
    name: node-2
    subresource: status
    patch: { status: { images: [{ names: ["app:v1"], sizeBytes: 1000000000 }] } }
  - kind: create
    atMs: 2000
    objects: [{ apiVersion: v1, kind: Pod, metadata: { name: new }, spec: { containers: [{ name: main, image: "app:v1" }] } }]

phases: { chaosMs: 12000 }

expect:
  verdict: violated
  finding: image-score-of-an-unchanged-node
  property: scheduler/scores-are-exact
