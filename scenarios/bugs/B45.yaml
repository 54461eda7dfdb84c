id: B45
title: After a conflict, a write is computed again from the old object
suite: control-plane
source: kubernetes etcd3/store.go, GuaranteedUpdate, without getState after a conflict
violates: [apiserver/generation-counts-changes, apiserver/writes-do-what-was-asked]
faults: conflict
edits:
  - file: models/apiserver/rest/write.ts
    find: "  const existing = kv === undefined ? null : turn.decode(kv);"
    replace: "  const existing = kv === undefined ? null : atRevision(stage.old, kv.modRevision);"
# Pods are deleted and annotated at the same moment.
focus:
  system:
    masters: 1
    nodes: 1
    etcd: external
    etcdMembers: 1
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db, namespace: default }
        spec:
          replicas: 4
          serviceName: db
          podManagementPolicy: Parallel
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec: { terminationGracePeriodSeconds: 5, containers: [{ name: app, image: "stubborn:v1" }] }
  network: { loss: 0, duplicate: 0, reorder: 0 }
  workload:
    - { kind: delete, atMs: 8000, session: 0, resource: pods, name: db-0, wait: false }
    - { kind: annotate, atMs: 8000, session: 1, resource: pods, name: db-0, values: { note: a } }
    - { kind: delete, atMs: 8700, session: 0, resource: pods, name: db-1, wait: false }
    - { kind: annotate, atMs: 8700, session: 1, resource: pods, name: db-1, values: { note: a } }
    - { kind: delete, atMs: 9400, session: 0, resource: pods, name: db-2, wait: false }
    - { kind: annotate, atMs: 9400, session: 1, resource: pods, name: db-2, values: { note: a } }
    - { kind: delete, atMs: 10100, session: 0, resource: pods, name: db-3, wait: false }
    - { kind: annotate, atMs: 10100, session: 1, resource: pods, name: db-3, values: { note: a } }
  faults: []
  phases: { chaosMs: 20000, stayDown: [] }
