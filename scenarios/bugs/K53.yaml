id: K53
title: A namespace is deleted although it still has objects
suite: control-plane
source: kubernetes#36891
violates: [workloads/nothing-outlives-its-namespace, workloads/lifecycle/namespaces-empty-in-order]
# There, what was left did not show in a stale list; here it is not looked at.
faults: what is left has a finalizer
properties: [workloads/nothing-outlives-its-namespace]
edits:
  - file: models/controllers/namespace/index.ts
    find: |2
        if (content.remaining.length === 0 && content.errors.length === 0) {
    replace: |2
        if (content.errors.length === 0) {
focus:
  system:
    masters: 1
    nodes: 1
    etcd: stacked
    etcdMembers: 0
    objects: []
  network:
    loss: 0
    duplicate: 0
    reorder: 0
  clock:
    driftMax: 0
    skewMaxUs: 0
  workload:
    - {
        kind: apply,
        atMs: 8000,
        session: 0,
        objects:
          [
            { apiVersion: v1, kind: Namespace, metadata: { name: extra } },
            { apiVersion: v1, kind: ConfigMap, metadata: { name: held, namespace: extra, finalizers: [ example.com/hold ] } }
          ],
        manifests: []
      }
    - { kind: delete, atMs: 9000, session: 0, resource: namespaces, namespace: "", name: extra, wait: false }
    - {
        kind: patch,
        atMs: 14000,
        session: 1,
        resource: configmaps,
        namespace: extra,
        name: held,
        type: strategic,
        patch: { metadata: { $deleteFromPrimitiveList/finalizers: [ example.com/hold ] } }
      }
  faults: []
  phases:
    chaosMs: 18000
    stayDown: []
