id: N55
title: The garbage collector deletes an object that has got a new owner meanwhile
suite: control-plane
source: kubernetes#114603
violates: [workloads/gc-spares-live-owners, workloads/lifecycle/collection-follows-policy]
faults: interleaving
properties: [workloads/gc-spares-live-owners]
edits:
  - file: models/controllers/garbage-collector/collect.ts
    find: |2
        const preconditions = { uid: node.identity.uid, ...(resourceVersion === "" ? {} : { resourceVersion }) };
    replace: |2
        const preconditions = { uid: resourceVersion === "" ? "" : node.identity.uid };
# The object gets its new owner while the request of the collector is on its way.
focus:
  system:
    masters: 1
    nodes: 1
    etcd: stacked
    etcdMembers: 0
    objects:
      - apiVersion: v1
        kind: ConfigMap
        metadata: { name: old, namespace: default }
      - apiVersion: v1
        kind: ConfigMap
        metadata: { name: new, namespace: default }
  workload:
    - kind: apply
      atMs: 12000
      session: 0
      objects:
        - apiVersion: v1
          kind: ConfigMap
          metadata:
            name: child
            namespace: default
            ownerReferences: [{ apiVersion: v1, kind: ConfigMap, name: old, uid: uidOf/configmaps/default/old }]
    - { kind: delete, atMs: 16000, session: 0, resource: configmaps, namespace: default, name: old, propagation: Background }
    - kind: patch
      atMs: 16000
      on: { process: controller-manager-1, effect: send, detail: apiCall delete configmaps }
      session: 1
      resource: configmaps
      namespace: default
      name: child
      type: merge
      patch:
        metadata:
          ownerReferences: [{ apiVersion: v1, kind: ConfigMap, name: new, uid: uidOf/configmaps/default/new }]
  faults:
    - { kind: clog, atMs: 15000, from: controller-manager-1, to: api-1, messages: [apiCall delete configmaps], durationMs: 1800 }
  phases: { chaosMs: 25000, stayDown: [] }
