# The events of the owner are held back, and lost when the API server restarts. The next list shows only the new owner.
title: An owner is deleted and created again while the garbage collector's watch is broken
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: owner } }

workload:
  - kind: create
    atMs: 8000
    objects:
      - apiVersion: v1
        kind: Secret
        metadata:
          name: dependent
          ownerReferences: [{ apiVersion: v1, kind: ConfigMap, name: owner, uid: uidOf/configmaps/default/owner }]
  - { kind: delete, atMs: 10000, resource: configmaps, name: owner }
  - { kind: create, atMs: 10000, objects: [{ apiVersion: v1, kind: ConfigMap, metadata: { name: owner } }] }

faults:
  - kind: clog
    atMs: 9000
    from: api-1
    to: controller-manager-1
    messages: [apiWatchEvents configmaps]
    durationMs: 3000
  - { kind: kill, atMs: 11900, target: api-1, downMs: 200 }

phases: { chaosMs: 20000, settleMs: 60000 }

expect:
  verdict: violated
  finding: owner-replaced-during-a-relist
  property: workloads/lifecycle/garbage-goes-at-once
