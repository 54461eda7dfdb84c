# The pod of the broken revision is unavailable, which uses up maxUnavailable. So the next update replaces no pod, not
# even that one. Without the gate, a parallel set recovers.
title: A parallel StatefulSet with the gate MaxUnavailableStatefulSet gets a broken image, and then a good one
suite: control-plane

system:
  masters: 1
  nodes: 1
  config: { controllers: { statefulset: { allowsMaxUnavailable: true } } }
  images: [{ image: "missing:*", pullFails: true }]
  objects:
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db }
      spec:
        replicas: 2
        podManagementPolicy: Parallel
        selector: { matchLabels: { app: db } }
        template: { metadata: { labels: { app: db } }, spec: { containers: [{ name: main, image: "app:v1" }] } }

workload:
  - { kind: setImage, atMs: 12000, resource: statefulsets, name: db, image: "missing:v1" }
  - { kind: setImage, atMs: 18000, resource: statefulsets, name: db, image: "app:v2" }

phases: { chaosMs: 20000, settleMs: 90000 }

expect:
  verdict: violated
  property: workloads/statefulsets-converge
