# A cluster-scoped object cannot have a namespaced owner. While it names one, the collector leaves it alone.
title: An object loses its owner, and then its invalid reference to another
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: settings } }
    - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: owner }, value: 1 }
    - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: dependent }, value: 2 }

workload:
  - kind: patch
    atMs: 8000
    resource: priorityclasses
    namespace: ""
    name: dependent
    patch:
      metadata:
        ownerReferences:
          - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, name: owner, uid: uidOf/priorityclasses//owner }
          - { apiVersion: v1, kind: ConfigMap, name: settings, uid: uidOf/configmaps/default/settings }
  - { kind: delete, atMs: 9000, resource: priorityclasses, namespace: "", name: owner }
  - { kind: delete, atMs: 10000, resource: configmaps, name: settings, propagation: Orphan }

phases: { chaosMs: 15000, settleMs: 60000 }

expect:
  verdict: violated
  finding: invalid-owner-removed
  property: workloads/lifecycle/garbage-goes-at-once
