# The collector removes the reference to the deleted Secret. Its next list shows that reference as if it had never left.
title: A user restores a dangling owner reference while the collector's watch is broken
suite: control-plane
component: garbage-collector

system:
  config:
    client: { pingAfterMs: 400, backoffMs: 10 }
    apiServer: { ringEventsMin: 1, ringEventsMax: 1 }
  objects:
    - { apiVersion: v1, kind: Secret, metadata: { name: kept } }
    - { apiVersion: v1, kind: Secret, metadata: { name: deleted } }
    - apiVersion: v1
      kind: ConfigMap
      metadata:
        name: dependent
        ownerReferences:
          - { apiVersion: v1, kind: Secret, name: kept, uid: secret-kept }
          - &dangling { apiVersion: v1, kind: Secret, name: deleted, uid: secret-deleted }

workload:
  - { kind: delete, atMs: 300, resource: secrets, name: deleted }
  - kind: patch
    atMs: 380
    resource: configmaps
    name: dependent
    type: merge
    patch: { metadata: { ownerReferences: [*dangling] } }

faults:
  - { kind: clog, atMs: 290, durationMs: 700, from: api-1, to: controller-manager-1, messages: [apiWatchEvents configmaps] }

phases: { chaosMs: 4100 }

expect:
  verdict: violated
  finding: restored-reference-during-a-relist
  property: workloads/lifecycle/garbage-goes-at-once

# Source: kubernetes pkg/controller/garbagecollector/graph_builder.go, processGraphChanges
