# A StatefulSet is deleted and created again, and its old pod takes five seconds to stop. Each sync meanwhile fails, because the
# pod's name is taken. Twenty changes of the set add as many failures, and nothing queues the set when the name is free.
title: A StatefulSet that is created again gets its pod minutes after the old one has gone
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "stubborn:*", ignoresSigterm: true }]
  objects:
    - &set
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db, namespace: default }
      spec:
        replicas: 1
        serviceName: db
        selector: { matchLabels: { app: db } }
        template:
          metadata: { labels: { app: db } }
          spec: { terminationGracePeriodSeconds: 5, containers: [{ name: main, image: "stubborn:v1" }] }

workload:
  - { kind: delete, atMs: 12000, resource: statefulsets, name: db }
  - { kind: apply, atMs: 12100, objects: [*set] }
  - { kind: rewrite, atMs: 12500, resource: statefulsets, name: db, count: 20, everyMs: 10 }

phases: { chaosMs: 25000, settleMs: 60000 }

expect:
  verdict: violated
  property: workloads/statefulsets-converge
  finding: statefulset-waits-for-a-free-name
