# Both are deleted while no collector runs. Each then waits for the other.
title: Two objects that own each other are deleted in the foreground
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: a } }
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: b } }

workload:
  - kind: patch
    atMs: 8000
    resource: configmaps
    name: a
    patch:
      metadata:
        ownerReferences:
          - { apiVersion: v1, kind: ConfigMap, name: b, uid: uidOf/configmaps/default/b, blockOwnerDeletion: true }
  - kind: patch
    atMs: 8000
    resource: configmaps
    name: b
    patch:
      metadata:
        ownerReferences:
          - { apiVersion: v1, kind: ConfigMap, name: a, uid: uidOf/configmaps/default/a, blockOwnerDeletion: true }
  - { kind: delete, atMs: 10000, resource: configmaps, name: a, propagation: Foreground, wait: false }
  - { kind: delete, atMs: 10000, resource: configmaps, name: b, propagation: Foreground, wait: false }

faults:
  - { kind: kill, atMs: 9000, target: controller-manager-1, downMs: 2000 }

phases: { chaosMs: 15000, settleMs: 60000 }

expect:
  verdict: violated
  finding: foreground-deletion-of-a-cycle
  property: workloads/deleted-objects-go
