# The set must delete db-0 and create db-1. The quota has room for only one of them.
title: A parallel StatefulSet that fills its quota gets another first ordinal
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: ResourceQuota, metadata: { name: one }, spec: { hard: { pods: "1" } } }
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db }
      spec:
        replicas: 1
        podManagementPolicy: Parallel
        selector: { matchLabels: { app: db } }
        template:
          metadata: { labels: { app: db } }
          spec: { terminationGracePeriodSeconds: 1, containers: [{ name: main, image: "app:v1" }] }

workload:
  - { kind: patch, atMs: 15000, resource: statefulsets, name: db, patch: { spec: { ordinals: { start: 1 } } } }

phases: { chaosMs: 20000, settleMs: 90000 }

expect:
  verdict: violated
  excused: true
  property: workloads/statefulsets-converge
  finding: kubernetes-141057
