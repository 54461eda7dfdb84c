# A label makes the collector's first deletion meet a conflict. The owners are still the same, so it deletes the object
# without a version. The object gets a new owner while that request is on its way.
title: An object gets a new owner while the garbage collector deletes it for the second time
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: old, namespace: default } }
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: new, namespace: default } }
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: child, namespace: default } }

workload:
  - kind: patch
    atMs: 12000
    resource: configmaps
    namespace: default
    name: child
    type: merge
    patch: { metadata: { ownerReferences: [{ apiVersion: v1, kind: ConfigMap, name: old, uid: uidOf/configmaps/default/old }] } }
  - { kind: delete, atMs: 14000, resource: configmaps, namespace: default, name: old, propagation: Background }
  - { kind: patch, atMs: 14500, resource: configmaps, namespace: default, name: child, type: merge, patch: { metadata: { labels: { seen: "yes" } } } }
  - kind: patch
    atMs: 15500
    resource: configmaps
    namespace: default
    name: child
    type: merge
    patch: { metadata: { ownerReferences: [{ apiVersion: v1, kind: ConfigMap, name: new, uid: uidOf/configmaps/default/new }] } }

faults:
  - { kind: clog, atMs: 14000, durationMs: 1000, from: controller-manager-1, to: api-1, messages: [apiCall delete configmaps] }
  - kind: clog
    atMs: 14900
    on: { process: controller-manager-1, effect: send, detail: apiCall delete configmaps, edge: before }
    durationMs: 1000
    from: controller-manager-1
    to: api-1
    messages: [apiCall delete configmaps]

phases: { chaosMs: 20000 }

expect:
  verdict: violated
  property: workloads/gc-spares-live-owners
  finding: adopted-during-a-second-deletion
